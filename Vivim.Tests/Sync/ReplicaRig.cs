using Google.Protobuf;
using Vivim.Devices.Circles;
using Vivim.Devices.Crypto;
using Vivim.Devices.Replicas;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Replicas.Logs;
using Vivim.Storage.Tables;
using Vivim.Sync.Compaction;
using Vivim.Sync.Logs;
using Vivim.Sync.Sessions;

namespace Vivim.Tests.Sync;

/// <summary>One person's devices and operators without a node. All devices have the same archive key and clock.</summary>
internal sealed class ReplicaRig : IDisposable
{
    public const string ChainId = "test";

    private readonly TemporaryFolder folder = new();
    private readonly List<IDisposable> opened = [];
    private readonly HashSet<PublicKey> writers = [];

    public string Person { get; init; } = $"{new Did(DidMethod.Vivim, Hash256.Of("alice"u8))}";

    public ByteString ArchiveKey { get; } = Aead.GenerateKey();

    public FakeTimeProvider Clock { get; } = new(DateTimeOffset.FromUnixTimeSeconds(1_800_000_000));

    /// <param name="store">Another name than the key's, for a copy.</param>
    public async Task<RigDevice> OpenDevice(string key, string? store = null)
    {
        var signer = Tests.Person.KeyOf(key);
        writers.Add(signer.PublicKey);
        var replica = await Replica.OpenAsync(folder.PathOf($"{store ?? key}/replica.db"), Clock, default);
        opened.Add(replica);
        var access = new ArchiveAccess(ArchiveKey, [ArchiveKey], writers, HasSigningKey: false);
        return new RigDevice(replica, new LogAuthor(Person, signer, ChainId, access));
    }

    /// <summary>Opens a copy of a device's store, as a restored backup is.</summary>
    public Task<RigDevice> CopyDevice(string key, string store)
    {
        Directory.CreateDirectory(folder.PathOf(store));
        foreach (var file in (string[])["replica.db", "replica.db-wal"])
        {
            File.Copy(folder.PathOf($"{key}/{file}"), folder.PathOf($"{store}/{file}"));
        }

        return OpenDevice(key, store);
    }

    /// <summary>Answers as an operator that applies no checkpoints, without its checks of keys and quota.</summary>
    public Exchange OpenOperator(SqlDatabase? database = null)
    {
        var file = database ?? new ReplicaFile(folder.PathOf($"operator-{opened.Count}.db"));
        opened.Add(file);
        return (request, _) =>
        {
            SyncPacket answer = null!;
            file.Transact(sql =>
            {
                var table = new OperationTable(sql, Person);
                if (request.Object is { } sent)
                {
                    table.Add(Batch.Verify(sent.Changes.Operations, Person, ChainId, Clock.GetUtcNow()));
                }

                answer = request.Object is null ? table.Answer(request) : SyncMessages.Head(table.Describe());
            });
            return Task.FromResult(answer);
        };
    }

    /// <summary>Opens an operator that applies checkpoints.</summary>
    /// <param name="backup">An operator whose present state the new one begins with.</param>
    public RigOperator OpenHome(LogQuota? quota = null, RigOperator? backup = null, SqlDatabase? database = null)
    {
        var path = folder.PathOf($"operator-{opened.Count}.db");
        backup?.Database.Execute("VACUUM INTO @p0", path);
        database ??= LogData.Tables.OpenFile(path);
        opened.Add(database);
        return new RigOperator(this, database, quota ?? backup?.Quota ?? new LogQuota(1 << 20, 10_000));
    }

    public string PathOf(string store) => folder.PathOf($"{store}/replica.db");

    /// <summary>Takes a key off the chain.</summary>
    public void Remove(RigDevice device) => writers.Remove(device.Author.Key.PublicKey);

    public void Dispose()
    {
        opened.ForEach(one => one.Dispose());
        folder.Dispose();
    }
}

internal sealed record RigDevice(Replica Replica, LogAuthor Author)
{
    public ReplicaSession Begin() => Replica.BeginSession(Author, Hash256.Zero);

    public Task<ReplicaReport> Sync(Exchange peer) => Begin().RunAsync(peer, CompactionMode.WhenDue, default);

    public Task<ReplicaReport> Sync(RigOperator home, CompactionMode mode = CompactionMode.WhenDue) =>
        Begin().RunAsync(home.Serve(this), mode, default);

    /// <summary>The peer carries out one more request than it answers.</summary>
    public async Task SyncWithCut(Exchange peer, int answers, CompactionMode mode = CompactionMode.WhenDue)
    {
        try
        {
            await Begin().RunAsync(Cut, mode, default);
        }
        catch (IOException e) when (e.Message == "cut")
        {
            // The next synchronisation must go on from there.
        }

        async Task<SyncPacket> Cut(SyncPacket request, CancellationToken cancellation)
        {
            var answer = await peer(request, cancellation);
            return answers-- > 0 ? answer : throw new IOException("cut");
        }
    }

    public void Draft(string name, string? text) => Replica.Write([new EntryKey(Documents.Drafts, name)], text);

    public string? DraftOf(string name) => Replica.Find(new EntryKey(Documents.Drafts, name))?.Value;

    /// <summary>Signs the pending edits, and lists all operations.</summary>
    public List<SignedOperation> Operations()
    {
        var session = Begin();
        session.SignPending();
        return [.. session.Read(table => table.ReadChanges(new GetChangesRequest())).Operations];
    }

    /// <summary>All that a user can see.</summary>
    public string Show() => string.Join(
        '\n',
        [
            $"{Replica.ReadStatus().Digest}",
            .. ((string[])[Documents.Drafts, Documents.Lists, Documents.Reads]).SelectMany(Replica.List)
                .Select(entry => $"{entry}"),
            .. Replica.ListConflicts()
                .Select(one => $"{one.Key} {one.Outcome.Winner} {string.Join(' ', one.Outcome.Losers)}"),
        ]);
}
