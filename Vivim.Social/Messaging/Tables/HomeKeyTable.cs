using System.Security.Cryptography;
using Vivim.Protocol.Keys;
using Vivim.Storage.Tables;

namespace Vivim.Social.Messaging.Tables;

/// <summary>The key that names this cluster as a home. It decrypts nothing, and it belongs with the logs.</summary>
internal static class HomeKeyTable
{
    internal const string Schema = "CREATE TABLE IF NOT EXISTS home_key (id BIGINT PRIMARY KEY, seed BYTEA NOT NULL);";

    /// <summary>Reads the key, which the first caller in the cluster makes.</summary>
    public static SigningKey ReadOrCreate(Sql sql)
    {
        var seed = RandomNumberGenerator.GetBytes(SigningKey.SeedSize);
        sql.Execute("INSERT INTO home_key (id, seed) VALUES (1, @p0) ON CONFLICT DO NOTHING", seed);
        return sql.Query("SELECT seed FROM home_key", row => new SigningKey((byte[])row[0]))[0];
    }
}
