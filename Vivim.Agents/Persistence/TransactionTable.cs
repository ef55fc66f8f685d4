using Google.Protobuf;
using Vivim.Protocol;
using Vivim.Protocol.Transactions;
using Vivim.Storage.Tables;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Persistence;

/// <summary>The transaction that a tool has signed for each idempotency key.</summary>
internal sealed class TransactionTable(Sql sql, long nowMs)
{
    public const string Schema = """
        CREATE TABLE IF NOT EXISTS agent_transaction (name TEXT PRIMARY KEY, at_ms BIGINT NOT NULL, envelope BYTEA NOT NULL);
        CREATE INDEX IF NOT EXISTS agent_transaction_age ON agent_transaction (at_ms);
        """;

    public TransactionEnvelope? Find(string key) =>
        sql.Query("SELECT envelope FROM agent_transaction WHERE name = @p0", row => Decode((byte[])row[0]), key)
            .FirstOrDefault();

    /// <summary>
    /// Stores a transaction if the key still has the expected one, and returns the one that it has then.
    /// </summary>
    public TransactionEnvelope Exchange(string key, TransactionEnvelope? expected, TransactionEnvelope envelope)
    {
        if (Find(key) is { } present && present != expected) return present;
        sql.Execute(
            """
            INSERT INTO agent_transaction (name, at_ms, envelope) VALUES (@p0, @p1, @p2)
            ON CONFLICT (name) DO UPDATE SET at_ms = @p1, envelope = @p2
            """,
            key, nowMs, envelope.ToMessage().ToByteArray());
        return envelope;
    }

    public bool HasBefore(long oldestMs) =>
        sql.Query("SELECT 1 FROM agent_transaction WHERE at_ms < @p0 LIMIT 1", _ => true, oldestMs).Count > 0;

    public void DeleteBefore(long oldestMs) => sql.Execute("DELETE FROM agent_transaction WHERE at_ms < @p0", oldestMs);

    private static TransactionEnvelope Decode(byte[] bytes) => Invariant.Present(
        TransactionEnvelope.FromMessage(V1.SignedTransaction.Parser.ParseFrom(bytes)), "a stored transaction is signed");
}
