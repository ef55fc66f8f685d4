using System.Text;
using Google.Protobuf;
using Vivim.Client;
using Vivim.Devices.Crypto;
using Vivim.Devices.Replicas;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Replicas.Logs;
using Vivim.Sync.Compaction;
using Vivim.Sync.Logs;
using Vivim.Sync.Sessions;

namespace Vivim.Tests.Sync;

public sealed class CompactionTests : IAsyncLifetime
{
    private readonly ReplicaRig rig = new();
    private RigOperator home = null!;
    private RigDevice laptop = null!;
    private RigDevice phone = null!;

    public async ValueTask InitializeAsync()
    {
        home = rig.OpenHome();
        laptop = await rig.OpenDevice("laptop");
        phone = await rig.OpenDevice("phone");
    }

    public ValueTask DisposeAsync()
    {
        rig.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task A_deleted_text_leaves_by_itself_after_a_week_also_from_the_files_of_a_device_that_was_away()
    {
        await Write(laptop, "gone", "regretted words");
        await Write(laptop, "kept", "lasting words");
        await phone.Sync(home);
        await Write(laptop, "gone", null);
        Assert.Contains("regretted", ReadFiles("phone"), StringComparison.Ordinal);
        Assert.Null((await laptop.Sync(home)).Compaction);

        rig.Clock.Advance(TimeSpan.FromDays(7));
        Assert.True(await laptop.Sync(home) is { IsEqual: true, Compaction.Dropped: 2 });

        Assert.True(await phone.Sync(home) is { IsEqual: true, Sent: 0, Compaction: null });
        Assert.All(["laptop", "phone"], store => Assert.DoesNotContain("regretted", ReadFiles(store), StringComparison.Ordinal));
        Assert.Contains("lasting", ReadFiles("phone"), StringComparison.Ordinal);
        Assert.Equal(2, home.Read(table => table.ReadSummary().Count));
        rig.Clock.Advance(TimeSpan.FromDays(30));
        Assert.True(await phone.Sync(home) is { Rounds: 1, Compaction: null });
    }

    [Fact]
    public async Task Many_changes_are_compacted_at_once()
    {
        var items = Enumerable.Range(0, 260).Select(n => new EntryKey(Documents.Lists, "long", $"{n}")).ToList();
        laptop.Replica.Write(items, "");
        Assert.Null((await laptop.Sync(home)).Compaction);

        laptop.Replica.Write(items.Skip(1), null);

        Assert.Equal(2 * 259, (await laptop.Sync(home)).Compaction!.Dropped);
        Assert.Equal(2, (await phone.Sync(home)).Received);
    }

    [Fact]
    public async Task A_full_quota_of_bytes_or_of_logs_is_freed_by_the_sync_that_meets_it()
    {
        home = rig.OpenHome(new LogQuota(MaxBytes: 3_000, MaxLogs: 2));
        for (var i = 0; i < 12; i++) await Write(laptop, "mark", $"{i}");
        for (var i = 0; i < 5; i++) await Write(await rig.OpenDevice($"browser{i}"), "mark", $"browser {i}");

        Assert.True((await phone.Sync(home)).IsEqual);
        Assert.Equal("browser 4", phone.DraftOf("mark"));
        Assert.Empty(phone.Replica.ListConflicts());
    }

    [Fact]
    public async Task A_quota_that_is_full_of_live_texts_takes_the_removal_that_frees_it()
    {
        home = rig.OpenHome(new LogQuota(MaxBytes: 3_000, MaxLogs: 2));
        await Write(laptop, "first", new string('1', 2_600));
        laptop.Draft("second", new string('2', 1_000));
        Assert.Equal("SYNC_QUOTA_EXCEEDED", (await Assert.ThrowsAsync<VivimException>(() => laptop.Sync(home))).Reason);
        Assert.Equal(Obstacle.TooMuchLive, await TryCompact(laptop));

        await Write(laptop, "first", null);

        await phone.Sync(home);
        Assert.Equal(["second"], phone.Replica.List(Documents.Drafts).Select(draft => draft.Key.Name));
    }

    [Fact]
    public async Task Idle_logs_are_forgotten_and_a_device_that_was_away_for_all_of_them_loses_nothing()
    {
        await Write(phone, "gone", "text");
        await Write(laptop, "gone", null);
        phone.Draft("signed", "text");
        phone.Begin().SignPending();
        phone.Draft("pending", "text");
        rig.Clock.Advance(TimeSpan.FromSeconds(1));
        laptop.Begin().StoreVerified([.. Enumerable.Range(1, 1_010).Select(SignInOwnLog)]);
        Assert.Equal(1_012, (await laptop.Sync(home)).Compaction!.Dropped);
        Assert.Equal(1_001, home.Read(table => table.ReadClock()).Logs.Count);

        foreach (var device in new[] { phone, laptop }) Assert.True((await device.Sync(home)).IsEqual);

        Assert.Equal(["pending", "signed"], laptop.Replica.List(Documents.Drafts).Select(draft => draft.Key.Name));

        Operation SignInOwnLog(int n)
        {
            var body = new OperationBody
            {
                Person = rig.Person,
                Key = $"{Did.OfKey(laptop.Author.Key.PublicKey)}",
                Salt = ByteString.CopyFromUtf8($"{n:D16}"),
                Sequence = 1,
                Clock = Operation.ToClock(rig.Clock.GetUtcNow()) + (ulong)n,
                Document = Documents.Drafts,
            };
            ChangeCipher.Encrypt(body, new EntryChange { Name = "removed" }, rig.ArchiveKey);
            return Operation.Sign(body, laptop.Author.Key, ReplicaRig.ChainId);
        }
    }

    [Fact]
    public async Task Concurrent_checkpoints_add_up_and_the_next_takes_over_more_than_the_operator_holds()
    {
        await Write(laptop, "shared", "text");
        List<RigDevice> devices = [];
        for (var i = 0; i < 5; i++)
        {
            var device = await rig.OpenDevice($"apart{i}");
            await device.Sync(home);
            device.Draft(i == 0 ? "shared" : $"own{i}", i == 0 ? null : "text");
            await device.Sync(rig.OpenHome(), CompactionMode.Forced);
            devices.Add(device);
        }

        foreach (var device in devices.Concat(devices).Append(laptop)) Assert.True((await device.Sync(home)).IsEqual);

        Assert.Equal(["own1", "own2", "own3", "own4"], laptop.Replica.List(Documents.Drafts).Select(draft => draft.Key.Name));
        Assert.Single(home.Read(table => table.ListCheckpointIds()));
    }

    [Fact]
    public async Task A_caller_that_applies_no_checkpoints_is_told_to_upgrade_once_there_is_one()
    {
        await Write(laptop, "gone", "text");
        var digest = home.Read(table => table.Describe().Digest);
        var head = SyncMessages.Head(new StateExchange { Digest = digest });
        Assert.Equal(digest, (await home.Serve(phone)(head, default)).Head.Digest);
        await Write(laptop, "gone", null);

        Assert.Equal(Obstacle.None, await TryCompact(laptop));

        var refusal = await Assert.ThrowsAsync<VivimException>(() => home.Serve(phone)(head, default));
        Assert.Equal("SYNC_UNSUPPORTED", refusal.Reason);
        Assert.Contains("upgrade it to 0.2.0", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_signed_change_whose_answer_was_lost_is_not_sent_again_after_its_deletion()
    {
        await Write(phone, "first", "text");
        phone.Draft("gone", "text");
        await phone.SyncWithCut(home.Serve(phone), answers: 2);
        await laptop.Sync(home);
        Assert.Equal("text", laptop.DraftOf("gone"));
        await Write(laptop, "gone", null);
        await TryCompact(laptop);

        Assert.True(await phone.Sync(home) is { IsEqual: true, Sent: 0, HasNewLog: false });
        Assert.Null(phone.DraftOf("gone"));
    }

    [Fact]
    public async Task A_fork_that_a_checkpoint_covers_without_having_seen_it_is_signed_again()
    {
        await Write(laptop, "gone", "text");
        await Write(laptop, "removed apart", "text");
        var copy = await rig.CopyDevice("laptop", "copy");
        copy.Draft("apart", "first");
        copy.Begin().SignPending();
        copy.Draft("apart", "second");
        copy.Draft("removed apart", null);
        copy.Begin().SignPending();
        rig.Clock.Advance(TimeSpan.FromSeconds(1));
        await Write(laptop, "gone", null);
        await Write(laptop, "kept", "text");
        await TryCompact(laptop);

        Assert.True(await copy.Sync(home) is { IsEqual: true, HasNewLog: true });

        await laptop.Sync(home);
        Assert.Equal(copy.Show(), laptop.Show());
        Assert.Equal(["second", "text"], laptop.Replica.List(Documents.Drafts).Select(draft => draft.Value));
        Assert.Empty(laptop.Replica.ListConflicts());
    }

    [Fact]
    public async Task A_store_from_a_backup_begins_a_new_log_although_the_later_changes_are_dropped()
    {
        await Write(laptop, "gone", "text");
        var restored = await rig.CopyDevice("laptop", "restored");
        await Write(laptop, "gone", null);
        await TryCompact(phone);

        restored.Draft("new", "text");

        Assert.True(await restored.Sync(home) is { IsEqual: true, HasNewLog: true });
        Assert.Equal(["new"], restored.Replica.List(Documents.Drafts).Select(draft => draft.Key.Name));
    }

    [Fact]
    public async Task A_checkpoint_that_the_operator_has_made_drops_nothing()
    {
        await Write(laptop, "kept", "text");
        using var stranger = Person.KeyOf("operator");
        var body = OperationBody.Parser.ParseFrom(laptop.Operations().Single().Body);
        body.Key = $"{Did.OfKey(stranger.PublicKey)}";
        body.Document = Checkpoint.Document;
        body.Checkpoint = new SyncCheckpoint { Floor = body.Clock };
        body.Clock++;

        laptop.Begin().Store([Operation.Sign(body, stranger, ReplicaRig.ChainId).Message]);

        Assert.Equal("text", laptop.DraftOf("kept"));
        Assert.Equal(1, laptop.Replica.ReadStatus().Invalid);
    }

    [Fact]
    public async Task A_device_keeps_its_version_while_the_operator_withholds_the_successor()
    {
        await Write(laptop, "a", "first");
        await phone.Sync(home);
        await Write(laptop, "a", "second");
        await TryCompact(laptop);
        home = rig.OpenHome();
        await home.Serve(laptop)(SyncMessages.Object(new ChangeSet { Operations = { laptop.Operations()[^1] } }), default);

        Assert.Equal(Obstacle.MissingOperations, (await phone.Sync(home)).Compaction!.Obstacle);
        Assert.Equal("first", phone.DraftOf("a"));

        await laptop.Sync(home);
        Assert.True(await phone.Sync(home) is { IsEqual: true, Compaction: null });
        Assert.Equal(laptop.Show(), phone.Show());
    }

    [Fact]
    public async Task Force_gives_up_kept_changes_that_nobody_delivers()
    {
        await Write(laptop, "lost", "text");
        await TryCompact(laptop);
        home = rig.OpenHome();
        await home.Serve(laptop)(SyncMessages.Object(new ChangeSet { Operations = { laptop.Operations()[^1] } }), default);
        phone.Draft("kept", "text");

        Assert.True(await phone.Sync(home, CompactionMode.Forced) is { IsEqual: true, Compaction.Obstacle: Obstacle.None });

        var tablet = await rig.OpenDevice("tablet");
        Assert.True(await tablet.Sync(home) is { IsEqual: true, Compaction: null, Received: 2 });
    }

    [Fact]
    public async Task Changes_that_the_compacting_device_cannot_open_stay_and_its_own_wait_for_their_key()
    {
        var key = Aead.GenerateKey();
        var access = phone.Author.Access with { OwnKey = key, Keys = [rig.ArchiveKey, key] };
        var keyed = phone with { Author = phone.Author with { Access = access } };
        await Write(keyed, "locked", "first");
        await Write(keyed, "locked", "second");
        Assert.True(await laptop.Sync(home, CompactionMode.Now) is { IsEqual: true, Compaction.Dropped: 0 });
        await keyed.Sync(home);
        Assert.Equal("second", keyed.DraftOf("locked"));

        // With the first key, the laptop opens this removal but not what it replaces.
        var withFirstKey = keyed.Author with { Access = access with { OwnKey = rig.ArchiveKey } };
        await Write(keyed with { Author = withFirstKey }, "locked", null);
        Assert.Equal(Obstacle.MissingKey, await TryCompact(laptop));
        Assert.Equal(Obstacle.None, await TryCompact(keyed));
        Assert.Equal(Obstacle.MissingKey, await TryCompact(laptop));

        Assert.True((await (laptop with { Author = laptop.Author with { Access = access } }).Sync(home)).IsEqual);
        Assert.Equal(1, laptop.Replica.ReadStatus().Operations);
    }

    [Fact]
    public async Task A_former_keys_changes_that_the_operator_lacks_prevent_a_checkpoint()
    {
        await Write(phone, "a", "text");
        await laptop.Sync(home);
        rig.Remove(phone);
        home = rig.OpenHome();

        Assert.Equal(Obstacle.WithheldOperations, await TryCompact(laptop));
    }

    [Fact]
    public async Task An_upgraded_operator_applies_the_checkpoint_that_it_has_stored_as_a_change()
    {
        await Write(laptop, "gone", "text");
        await phone.Sync(home);
        await Write(laptop, "gone", null);
        await TryCompact(laptop);
        home = rig.OpenHome();
        var old = rig.OpenOperator(home.Database);
        await phone.Sync(old);
        Assert.False((await laptop.Sync(old)).IsEqual);

        Assert.True(await laptop.Sync(home) is { IsEqual: true, Compaction: null });
    }

    [Fact]
    public async Task A_checkpoint_gets_through_to_an_operator_whose_total_is_full()
    {
        await Write(laptop, "a", new string('1', 2_000));
        var full = home.Read(table => table.ReadSummary().Bytes);
        laptop.Draft("a", "short");
        var refusal = await Assert.ThrowsAsync<VivimException>(() => laptop.Sync(RefuseWhileFull));
        Assert.Equal("DISK_FULL", refusal.Reason);

        Assert.True((await laptop.Begin().RunAsync(RefuseWhileFull, CompactionMode.Now, default)).IsEqual);

        Task<SyncPacket> RefuseWhileFull(SyncPacket request, CancellationToken cancellation) =>
            request.Object?.Changes.Operations.Any(one => Operation.Decode(one).Checkpoint is null) is true
            && home.Read(table => table.ReadSummary().Bytes) >= full
                ? throw new VivimException("DISK_FULL", "the total is reached")
                : home.Serve(laptop)(request, cancellation);
    }

    private async Task Write(RigDevice device, string name, string? text)
    {
        rig.Clock.Advance(TimeSpan.FromSeconds(1));
        if (device.Replica.ReadStatus().Operations == 0) await device.Sync(home);
        device.Draft(name, text);
        Assert.True((await device.Sync(home)).IsEqual);
    }

    private async Task<Obstacle> TryCompact(RigDevice device) =>
        (await device.Sync(home, CompactionMode.Now)).Compaction!.Obstacle;

    private string ReadFiles(string store) => string.Concat(
        ((string[])["", "-wal"]).Select(suffix => File.ReadAllText(rig.PathOf(store) + suffix, Encoding.Latin1)));
}
