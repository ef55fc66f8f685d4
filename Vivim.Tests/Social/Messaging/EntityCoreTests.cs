using Google.Protobuf;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using Vivim.Social.Messaging.Entities;
using Vivim.Social.Messaging.Tables;
using Vivim.Social.Messaging.V1;
using Vivim.Storage.Tables;
using static Vivim.Tests.Social.Messaging.RosterCoreTests;
using static Vivim.Tests.Social.Messaging.SampleCircle;

namespace Vivim.Tests.Social.Messaging;

/// <summary>The cores of circles and mailboxes, with their tables in SQLite.</summary>
public sealed class EntityCoreTests : IDisposable
{
    private const long DayMs = 86_400_000;

    private readonly TemporaryFolder folder = new();
    private readonly SampleCircle circle = new(CircleKind.Public);
    private readonly FileDatabase database;

    public EntityCoreTests() => database = MessageData.Tables.OpenFile(folder.PathOf("messages.db"));

    private string Id => circle.Roster.Circle;

    public void Dispose()
    {
        database.Dispose();
        folder.Dispose();
    }

    [Fact]
    public void An_epoch_takes_one_commit_and_a_repeated_entry_keeps_its_sequence_after_a_restart()
    {
        var core = Load();
        Append(core, circle.Creation);
        Append(core, circle.Change(Bob, RosterAction.Join));
        var first = Commit(Alice, epoch: 0);
        var sequence = Append(core, first);
        Assert.True(Write(core));

        core = Load();
        Assert.Equal(sequence, Append(core, first));
        Assert.Equal("CIRCLE_CONFLICT", ReasonOf(() => Append(core, Commit(Bob, epoch: 0))));
        Assert.Null(core.TakeCommit());
        Append(core, Commit(Alice, sequence));
        Assert.Equal("ENTRY_REPLAYED", ReasonOf(() => Append(core, first)));
    }

    [Fact]
    public void Of_two_incarnations_only_one_writes()
    {
        var first = Load();
        Append(first, circle.Creation);
        Write(first);
        var second = Load();
        Append(first, Commit(Alice, epoch: 0));
        Append(second, Commit(Alice, epoch: 0), nowMs: 5);

        Assert.True(Write(first));
        Assert.False(Write(second));
        Assert.Equal(2, ReadAll().Count);
    }

    [Fact]
    public void A_replica_takes_repeated_slices_and_asks_for_what_it_lacks()
    {
        LoggedEntry[] log =
            [Log(10, circle.Creation), Log(20, Commit(Alice, epoch: 0)), Log(30, circle.Change(Bob, RosterAction.Join))];
        var replica = Load();

        Assert.Equal(0UL, Replicate(new LogSlice { After = 20, Through = 30, Entries = { log[2] } }));
        Assert.Equal(20UL, Replicate(new LogSlice { Through = 20, Entries = { log[..2] } }));
        Assert.Equal(45UL, Replicate(new LogSlice { Through = 45, Entries = { log }, Epoch = 40 }));
        Assert.Equal(
            "CIRCLE_UNKNOWN", ReasonOf(() => replica.Handle(new() { Home = $"{Bob.KeyDid}", Replicate = new() }, 0)));

        Write(replica);
        Assert.Equal([10UL, 20, 30], ReadAll().Select(row => row.Sequence));
        var bob = database.Read(sql => MemberTable.Find(sql, $"{Bob.Did}", Id))!;
        Assert.Equal((30UL, 40UL), (bob.Member.Since, bob.Position.Epoch));

        ulong Replicate(LogSlice slice) =>
            replica.Handle(new CircleCommand { Circle = Id, Home = Home, Replicate = slice }, 0);

        static LoggedEntry Log(ulong sequence, CircleEntry entry) => new() { Sequence = sequence, Entry = entry.Message };
    }

    [Fact]
    public void Upkeep_drops_expired_and_old_payloads_then_old_headers_and_keeps_the_roster()
    {
        var core = Load();
        var payload = new EntryPayload { PrivateMessage = ByteString.CopyFrom(new byte[300_000]) };
        Append(core, circle.Creation);
        Append(core, circle.Sign(Alice, new EntryBody { Packet = new() }, payload));
        Append(core, circle.Sign(Alice, new EntryBody { Packet = new(), ExpiresMs = 150 }, payload), nowMs: 100);
        Append(core, circle.Sign(Alice, new EntryBody { Packet = new(), ExpiresMs = 250 }, payload), nowMs: 100);
        Write(core);
        Assert.Equal(2, ReadAll().Count);

        database.Transact(sql => Assert.Equal(1, Retention.PruneBefore(sql, CircleCore.SequenceAt(50))));
        database.Transact(sql => Assert.Equal(1, Retention.DropExpired(sql, 200)));

        Assert.Equal([true, true, false], ReadAll().Select(row => row.Entry.Payload.IsEmpty));
        Assert.Equal(CircleCore.SequenceAt(100), database.Read(sql => Retention.ReadFloor(sql, Id)));
        database.Transact(sql => Retention.DeleteTracesBefore(sql, CircleCore.SequenceAt(200)));
        Assert.Equal([EntryClass.Roster, EntryClass.Packet], ReadAll().Select(row => row.Class));
    }

    [Fact]
    public void Only_its_sender_withdraws_an_entry_and_an_expired_commit_stays()
    {
        var core = Load();
        var payload = new EntryPayload { PrivateMessage = ByteString.CopyFrom(new byte[10]) };
        Append(core, circle.Creation);
        Append(core, circle.Change(Alice, RosterAction.Invite, Bob));
        Append(core, circle.Change(Bob, RosterAction.Join));
        var ofAlice = Append(core, circle.Sign(Alice, new EntryBody { Packet = new() }, payload));
        var ofBob = Append(core, circle.Sign(Bob, new EntryBody { Packet = new() }, payload));
        Append(core, circle.Sign(Bob, new EntryBody { Packet = new(), Withdraws = { ofAlice, ofBob, ofAlice - 1 } }));
        var restart = Append(core, circle.Sign(Bob, new EntryBody { Packet = new() { IsRestart = true }, ExpiresMs = 1 }, payload));
        Write(core);
        database.Transact(sql => Retention.DropExpired(sql, nowMs: 1));

        var rows = ReadAll();
        Assert.Equal([ofAlice], rows.Where(row => !row.Entry.Payload.IsEmpty).Select(row => row.Sequence));
        Assert.Equal([ofBob], rows.Where(row => row.IsWithdrawn).Select(row => row.Sequence));
        Assert.Equal(restart, rows[^1].Sequence);
    }

    [Fact]
    public void A_full_archive_takes_no_more()
    {
        var archive = new SampleCircle(CircleKind.Archive);
        var core = new CircleCore(archive.Roster.Circle, default, null, [], maxArchiveBytes: 1_000);
        Append(core, archive.Creation);
        var payload = new EntryPayload { PrivateMessage = ByteString.CopyFrom(new byte[1_000]) };
        Assert.Equal(
            "MESSAGE_QUOTA_EXCEEDED", ReasonOf(() => Append(core, archive.Sign(Alice, new() { Packet = new() }, payload))));
    }

    [Fact]
    public void A_quota_holds_across_a_restart_and_renews_the_next_day()
    {
        var quota = new Usage { Entries = 3, Bytes = 100, Requests = 1 };
        var mailbox = new MailboxCore("alice", new MailboxRow(0, new MailboxRecord()), []);
        Charge(new Usage { Entries = 1, Requests = 1 }, 0);
        mailbox = new MailboxCore("alice", mailbox.TakeCommit()!.Row, []);

        Assert.Contains("1 new conversations", Refuse(new Usage { Entries = 1, Requests = 1 }));
        Assert.Contains("100 bytes", Refuse(new Usage { Entries = 1, Bytes = 101 }));
        Charge(new Usage { Entries = 2 }, 0);
        Assert.Contains("3 messages", Refuse(new Usage { Entries = 1 }));
        Charge(new Usage { Entries = 3, Requests = 1 }, DayMs);

        void Charge(Usage usage, long nowMs) => mailbox.Handle(new MailboxCommand { Charge = usage, Quota = quota }, nowMs);

        string Refuse(Usage usage) => Assert.Throws<CallRefusedException>(() => Charge(usage, DayMs - 1)).Message;
    }

    [Fact]
    public void A_mailbox_keeps_the_newest_package_of_its_newest_installations()
    {
        var mailbox = new MailboxCore("alice", new MailboxRow(0, new MailboxRecord()), []);
        foreach (var number in (byte[])[1, 2, 3, 4, 5, 6, 7, 8, 2, 9])
        {
            mailbox.Handle(new MailboxCommand { Publish = new() { Installation = ByteString.CopyFrom(number) } }, 0);
        }

        var commit = mailbox.TakeCommit()!;
        Assert.Equal([9, 2, 8, 7, 6, 5, 4, 3], commit.Row.Record.KeyPackages.Select(stored => (int)stored.Installation[0]));
        database.Transact(sql => Assert.True(MailboxTable.Write(sql, commit)));
        database.Transact(sql => Assert.False(MailboxTable.Write(sql, commit)));
    }

    [Theory]
    [InlineData(29, true)]
    [InlineData(31, false)]
    public void Short_lived_installations_replace_each_other_and_an_idle_one(int idleDays, bool isKept)
    {
        var mailbox = new MailboxCore("alice", new MailboxRow(0, new MailboxRecord()), []);
        Publish(0, day: 1);
        Publish(0, day: 2);
        for (byte script = 1; script <= 20; script++) Publish(script, day: 2 + idleDays);

        var kept = mailbox.TakeCommit()!.Row.Record.KeyPackages.Select(stored => (int)stored.Installation[0]);

        Assert.Equal([20, 19, 18, 17, 16, 15, 14, isKept ? 0 : 13], kept);

        void Publish(byte installation, int day) => mailbox.Handle(
            new MailboxCommand { Publish = new() { Installation = ByteString.CopyFrom(installation) } },
            day * TimeSpan.MillisecondsPerDay);
    }

    private static ulong Append(CircleCore core, CircleEntry entry, long nowMs = 1) =>
        core.Handle(new CircleCommand { Circle = entry.Body.Circle, Home = Home, Append = entry.Message }, nowMs);

    private CircleEntry Commit(Person sender, ulong epoch) =>
        circle.Sign(sender, new EntryBody { Packet = new() { Epoch = epoch, Commit = ByteString.CopyFromUtf8("commit") } });

    private CircleCore Load() => database.Read(sql => new CircleCore(
        Id, CircleTable.ReadPosition(sql, Id), CircleTable.FindRoster(sql, Id), CircleTable.ListSources(sql, Id, 10), 0));

    private bool Write(CircleCore core)
    {
        var isWritten = false;
        database.Transact(sql => isWritten = CircleTable.Write(sql, core.TakeCommit()!));
        return isWritten;
    }

    private List<EntryRow> ReadAll() => database.Read(sql => EntryTable.Read(sql, Id, 0, long.MaxValue, 0)).Rows;
}
