using Vivim.Actors.Stores;
using Vivim.Storage.Schemas;

namespace Vivim.Agents.Assistants.Tables;

/// <summary>The tables of people's assistants, and where they lie on a lone node, in a cluster and in a backup.</summary>
internal static class ChatData
{
    public const string Owners = "SELECT DISTINCT owner FROM chat_thread";
    public const string Sizes =
        "SELECT owner AS key, sum(length(record)) AS bytes FROM chat_message WHERE owner > @p0 GROUP BY owner";

    public static readonly string[] Erasure =
    [
        "DELETE FROM chat_account WHERE owner = @p0", "DELETE FROM chat_thread WHERE owner = @p0",
        "DELETE FROM chat_message WHERE owner = @p0",
    ];

    public static readonly Schema Schema = new(new Migration(1, ChatTables.Schema));

    public static readonly PartTables Tables = new(
        "chat", Schema, mainTable: "chat_account", ["chat_account", "chat_thread", "chat_message"])
    {
        LastResort = "go on without the assistants' threads and people's own budgets",
        ErasesDeleted = true,
    };
}
