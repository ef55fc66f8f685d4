using Google.Protobuf;
using Vivim.Devices.Circles;
using Vivim.Devices.Crypto;
using Vivim.Devices.Replicas;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;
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

    public string Person { get; } = $"{new Did(DidMethod.Vivim, Hash256.Of("alice"u8))}";

    public ByteString ArchiveKey { get; } = Aead.GenerateKey();

    public SetTime Clock { get; } = new(DateTimeOffset.FromUnixTimeSeconds(1_800_000_000));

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

    /// <summary>Answers as an operator does, without its checks of keys and quota.</summary>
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
                    table.Add(Batch.Verify(sent.Changes.Operations, Person, ChainId, Clock.Now));
                }

                answer = request.Object is null ? table.Answer(request) : SyncMessages.Head(table.Describe());
            });
            return Task.FromResult(answer);
        };
    }

    public void Dispose()
    {
        opened.ForEach(one => one.Dispose());
        folder.Dispose();
    }
}

internal sealed record RigDevice(Replica Replica, LogAuthor Author)
{
    public ReplicaSession Begin() => Replica.BeginSession(Author, Hash256.Zero);

    public Task<ReplicaReport> Sync(Exchange peer) => Begin().RunAsync(peer, default);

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
