using System.Data;
using System.Data.Common;
using Google.Protobuf;
using Vivim.Agents.Forms.V1;
using Vivim.Protocol.Keys;
using Vivim.Storage.Tables;

namespace Vivim.Agents.Persistence;

/// <summary>A signing key whose seed is sealed under the master key.</summary>
internal sealed record SealedKey(string Name, PublicKey PublicKey, KeySecret Seed);

/// <summary>The signing keys of the agents and of their log.</summary>
internal sealed class AgentKeyTable(Sql sql)
{
    /// <summary>Begins the name of an extension's key. No agent's name has a colon.</summary>
    public const string ExtensionPrefix = "extension:";

    public const string Schema =
        "CREATE TABLE IF NOT EXISTS agent_key (name TEXT PRIMARY KEY, public_key BYTEA NOT NULL, seed BYTEA NOT NULL);";

    private const string Select = "SELECT name, public_key, seed FROM agent_key";

    public SealedKey? Find(string name) => sql.Query($"{Select} WHERE name = @p0", Read, name).FirstOrDefault();

    public List<SealedKey> List() => sql.Query(Select, Read);

    /// <summary>Adds a key, or replaces the envelope of its seed.</summary>
    public void Save(SealedKey key) => sql.Execute(
        "INSERT INTO agent_key (name, public_key, seed) VALUES (@p0, @p1, @p2) ON CONFLICT (name) DO UPDATE SET seed = @p2",
        key.Name, key.PublicKey.Bytes.ToArray(), key.Seed.ToByteArray());

    public void Delete(string name) => sql.Execute("DELETE FROM agent_key WHERE name = @p0", name);

    private static SealedKey Read(DbDataReader row) => new(
        row.GetString("name"),
        new PublicKey((byte[])row["public_key"]),
        KeySecret.Parser.ParseFrom((byte[])row["seed"]));
}
