using Google.Protobuf;
using Vivim.Devices.V1;
using Vivim.Protocol;
using Vivim.Storage.Schemas;
using Vivim.Storage.Tables;
using Vivim.Sync.Logs;

namespace Vivim.Devices.Replicas;

/// <summary>A replica's SQLite file. Each change is one transaction, so several processes may share it.</summary>
internal sealed class ReplicaFile : FileDatabase
{
    internal static readonly Schema Tables = new(
        new Migration(1, OperationTable.Schema + EntryTable.Schema + ReplicaStore.Schema),
        new Migration(2, OperationTable.CheckpointSchema + ReplicaStore.CheckpointIndex));

    public ReplicaFile(string path)
        : base(path, Tables) => Execute("PRAGMA secure_delete = ON");
}

/// <summary>A replica's own state, and which of its operations have had no effect.</summary>
internal sealed class ReplicaStore(Sql sql)
{
    /// <summary>
    /// An operation waits in <c>unopened</c> for its key. If that key does not open it, its key id becomes null.
    /// </summary>
    public const string Schema = """
        CREATE TABLE replica (id INTEGER PRIMARY KEY, state BLOB NOT NULL);
        CREATE TABLE unopened (id BLOB PRIMARY KEY, key_id BLOB) WITHOUT ROWID;
        CREATE INDEX unopened_by_key ON unopened (key_id);
        """;

    /// <summary>Finds the checkpoints that are not applied. A store written by 0.1 may have one as a change.</summary>
    public const string CheckpointIndex = $"""
        CREATE INDEX sync_operation_checkpoints ON sync_operation (id) WHERE document = '{Checkpoint.Document}';
        """;

    public ReplicaState ReadState() =>
        ReplicaState.Parser.ParseFrom(sql.Query("SELECT state FROM replica", row => (byte[])row[0]).SingleOrDefault([]));

    public void WriteState(ReplicaState state) =>
        sql.Execute("REPLACE INTO replica (id, state) VALUES (1, @p0)", state.ToByteArray());

    public void AddUnopened(IEnumerable<Operation> operations) => sql.ExecuteEach(
        "INSERT INTO unopened (id, key_id) VALUES (@p0, @p1)",
        operations.Select(object[] (operation) => [operation.Id.ToArray(), operation.Body.KeyId.ToByteArray()]));

    /// <summary>Lists some operations that wait for a key.</summary>
    public List<Hash256> ListUnopened(ByteString keyId) => sql.Query(
        "SELECT id FROM unopened WHERE key_id = @p0 LIMIT @p1",
        row => new Hash256((byte[])row[0]),
        keyId.ToByteArray(),
        Batch.MaxCount);

    /// <summary>Lists the operations that may have a checkpoint, and are not applied.</summary>
    public List<Hash256> ListUnappliedCheckpoints() => sql.Query(
        $"SELECT id FROM sync_operation WHERE document = '{Checkpoint.Document}' EXCEPT SELECT id FROM sync_checkpoint",
        row => new Hash256((byte[])row[0]));

    public void ClearUnopened() => sql.Execute("DELETE FROM unopened");

    public bool IsOpened(Hash256 id) => sql.Number("SELECT count(*) FROM unopened WHERE id = @p0", id.ToArray()) == 0;

    public void MarkOpened(Hash256 id) => sql.Execute("DELETE FROM unopened WHERE id = @p0", id.ToArray());

    public void MarkInvalid(Hash256 id) => sql.Execute("UPDATE unopened SET key_id = NULL WHERE id = @p0", id.ToArray());

    public long CountLocked() => sql.Number("SELECT count(*) FROM unopened WHERE key_id IS NOT NULL");

    public long CountInvalid() => sql.Number("SELECT count(*) FROM unopened WHERE key_id IS NULL");
}
