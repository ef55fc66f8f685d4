using System.Text;
using Vivim.Protocol;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;

namespace Vivim.Devices.Store;

/// <summary>This reader's translations. Each holds for one text, so an edit outdates it.</summary>
internal static class TranslationTable
{
    internal const string Schema = """
        CREATE TABLE translation (
          message TEXT NOT NULL, language TEXT NOT NULL, source TEXT NOT NULL, text TEXT NOT NULL,
          PRIMARY KEY (message, language));
        """;

    public static string? Find(Sql sql, SocialMessage message, string language) => sql.Query(
        "SELECT text FROM translation WHERE message = @p0 AND language = @p1 AND source = @p2",
        row => row.GetString(0),
        [message.Id, language, HashText(message)]).SingleOrDefault();

    public static void Add(Sql sql, SocialMessage message, string language, string text) => sql.Execute(
        "INSERT OR REPLACE INTO translation (message, language, source, text) VALUES (@p0, @p1, @p2, @p3)",
        [message.Id, language, HashText(message), text]);

    public static void Remove(Sql sql, string message) =>
        sql.Execute("DELETE FROM translation WHERE message = @p0", message);

    private static string HashText(SocialMessage message) =>
        Hash256.Of(Encoding.UTF8.GetBytes(message.Content.Text)).ToString();
}
