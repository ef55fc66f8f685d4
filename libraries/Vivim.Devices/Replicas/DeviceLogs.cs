using System.Security.Cryptography;
using Google.Protobuf;
using Vivim.Devices.Crypto;
using Vivim.Devices.V1;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;
using Vivim.Sync.Documents;
using Vivim.Sync.Logs;

namespace Vivim.Devices.Replicas;

/// <summary>Writes a device's logs, and keeps its documents in step with them.</summary>
/// <param name="sql">A transaction.</param>
internal sealed class DeviceLogs(Sql sql, LogAuthor author, DateTimeOffset now)
{
    private readonly ReplicaStore store = new(sql);
    private readonly EntryTable entries = new(sql);

    private readonly Dictionary<ByteString, ByteString> keysById =
        author.Access.Keys.Select(key => (Id: Aead.Identify(key.Span), Key: key)).DistinctBy(one => one.Id).ToDictionary();

    public OperationTable Table { get; } = new(sql, author.Person);

    /// <summary>Whether the store has turned out to be an old copy, and has begun a new log.</summary>
    public bool HasNewLog { get; private set; }

    /// <summary>Whether a checkpoint has deleted operations.</summary>
    public bool HasCompacted { get; private set; }

    /// <summary>Stores verified operations, and lets all take effect that the keys open.</summary>
    /// <returns>The number of new ones.</returns>
    public int Add(IEnumerable<Operation> operations)
    {
        var added = Table.Add(operations).Added;
        store.AddUnopened(added);
        OpenAll();
        ApplyCheckpoints();
        return added.Count;
    }

    /// <summary>Turns the pending edits into operations of the own log.</summary>
    /// <returns>Their number.</returns>
    public int SignPending()
    {
        var state = ContinueLog();
        var floor = Table.ReadCheckpoints().Floor;
        var signed = entries.ListPending().ConvertAll(edit =>
        {
            var replaced = edit.Change.Replaces.Select(id => Table.FindClock(new Hash256(id.Span)) ?? 0);
            return Sign(edit, state, after: replaced.Append(floor).Max(), checkpoint: null);
        });
        entries.ClearPending();
        store.WriteState(state);
        return Add(signed);
    }

    /// <summary>Names the log that the next operation will be in.</summary>
    public string NameOwnLog() => Operation.NameLog(author.Key.PublicKey, ContinueLog().Salt);

    /// <summary>Signs a checkpoint, and applies it. Its change is a removal, so that the next checkpoint drops it.</summary>
    public void SignCheckpoint(SyncCheckpoint checkpoint)
    {
        var state = ContinueLog();
        var removal = new EntryChange { Name = Checkpoint.Document };
        var after = checkpoint.Logs.Select(log => log.Clock).Append(checkpoint.Floor).Max();
        var signed = Sign(new PendingEdit(Checkpoint.Document, removal, Operation.ToClock(now)), state, after, checkpoint);
        store.WriteState(state);
        Add([signed]);
    }

    /// <summary>Lists the checkpoints that are not applied.</summary>
    /// <param name="areOpened">Only one that an archive key opens is the person's, since anybody can sign.</param>
    public List<Operation> ListWaitingCheckpoints(bool areOpened) =>
    [
        .. store.ListUnappliedCheckpoints().Where(id => store.IsOpened(id) == areOpened).Select(Read)
            .Where(operation => operation.Checkpoint is not null),
    ];

    /// <summary>Decrypts a stored operation's change, or returns null.</summary>
    public PendingEdit? TryOpen(Hash256 id)
    {
        var body = Read(id).Body;
        return store.IsOpened(id) && keysById.TryGetValue(body.KeyId, out var key)
            ? new PendingEdit(body.Document, ChangeCipher.Decrypt(body, key), body.Clock)
            : null;
    }

    public Operation Read(Hash256 id) => Table.Find(id) ?? throw new MalformedException("the operation is missing");

    /// <summary>Begins a new log if the own one has an operation that this store has not written.</summary>
    private ReplicaState ContinueLog()
    {
        var state = store.ReadState();
        if (!state.Salt.IsEmpty)
        {
            if (Table.CountInLog(Operation.NameLog(author.Key.PublicKey, state.Salt)) == (long)state.Sequence) return state;
            HasNewLog = true;
        }

        state.Salt = ByteString.CopyFrom(RandomNumberGenerator.GetBytes(Operation.SaltSize));
        state.Sequence = 0;
        store.WriteState(state);
        return state;
    }

    /// <summary>Moves the state on to the new operation.</summary>
    /// <param name="after">A clock that the operation's must exceed.</param>
    private Operation Sign(PendingEdit edit, ReplicaState state, ulong after, SyncCheckpoint? checkpoint)
    {
        // The device's clock may have been corrected since the edit, and no replica takes an operation from the future.
        var edited = Math.Min(edit.Clock, Operation.ToClock(now));
        state.Clock = Math.Max(edited, Math.Max(after, state.Clock) + 1);
        state.Sequence++;
        state.Unsent.Add(state.Clock);
        var body = new OperationBody
        {
            Person = author.Person,
            Key = Did.OfKey(author.Key.PublicKey).ToString(),
            Salt = state.Salt,
            Sequence = state.Sequence,
            Clock = state.Clock,
            Document = edit.Document,
            Checkpoint = checkpoint,
        };
        ChangeCipher.Encrypt(body, edit.Change, author.Access.OwnKey);
        return Operation.Sign(body, author.Key, author.ChainId);
    }

    /// <summary>Waits for all that they keep, or an operator could erase a value by withholding its successor.</summary>
    private void ApplyCheckpoints()
    {
        if (ListWaitingCheckpoints(areOpened: true) is not { Count: > 0 } waiting) return;
        var checkpoints = new CheckpointSet([.. Table.ReadCheckpoints().Operations, .. waiting]);
        var heads = Table.ListHeads();
        if (checkpoints.CountMissing(heads) > 0) return;

        ReopenOverlooked(checkpoints, heads);
        Table.Compact(waiting);
        HasCompacted = true;
        // The registers remember dropped operations, and their texts.
        entries.ClearMerged();
        store.ClearUnopened();
        foreach (var page in Table.ListHeads().Chunk(Batch.MaxCount)) store.AddUnopened(page.Select(head => Read(head.Id)));
        OpenAll();
    }

    /// <summary>Unsent changes build on each other, so all become pending again if a checkpoint has overlooked one.</summary>
    private void ReopenOverlooked(CheckpointSet checkpoints, List<OperationHead> heads)
    {
        var clocks = store.ReadState().Unsent.ToHashSet();
        var unsent = heads.FindAll(head => clocks.Contains(head.Clock) && Read(head.Id).Key == author.Key.PublicKey);
        if (!unsent.Exists(head => checkpoints.Overlooks(head, clocks))) return;
        foreach (var head in Enumerable.Reverse(unsent))
        {
            if (TryOpen(head.Id) is { Document: not Checkpoint.Document } edit) entries.Reopen(head.Id, edit);
        }
    }

    private void OpenAll()
    {
        foreach (var (keyId, key) in keysById)
        {
            while (store.ListUnopened(keyId) is { Count: > 0 } ids) Open(ids, key);
        }
    }

    private void Open(List<Hash256> ids, ByteString key)
    {
        List<(EntryKey Key, Register State)> opened = [];
        foreach (var id in ids)
        {
            try
            {
                var body = Read(id).Body;
                var change = ChangeCipher.Decrypt(body, key);
                var write = new Write(id, body.Clock, change.HasValue ? change.Value : null);
                var state = Register.Of(write, change.Replaces.Select(replaced => new Hash256(replaced.Span)));
                opened.Add((new EntryKey(body.Document, change.Name, change.Item), state));
                store.MarkOpened(id);
            }
            catch (MalformedException)
            {
                store.MarkInvalid(id);
            }
        }

        foreach (var entry in opened.GroupBy(one => one.Key, one => one.State)) entries.Merge(entry.Key, entry);
    }
}
