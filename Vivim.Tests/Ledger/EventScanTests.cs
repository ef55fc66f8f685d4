using Microsoft.Data.Sqlite;
using Vivim.Ledger.Events;
using Vivim.Ledger.Storage;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Merkle;
using Vivim.Protocol.Proofs;
using Vivim.Protocol.Transactions;
using Vivim.Storage.Sqlite;

namespace Vivim.Tests.Ledger;

/// <summary>A filtered scan finds what a look at every event finds, and reads the events of few blocks for it.</summary>
public sealed class EventScanTests : IDisposable
{
    private readonly TemporaryFolder folder = new();

    /// <summary>What the next header commits to.</summary>
    private Hash256 lastEvents;

    private string ChainFile => folder.PathOf("chain.db");

    public void Dispose() => folder.Dispose();

    [SeededProperty(cases: 20)]
    public void A_scan_finds_what_a_look_at_every_event_finds(int seed)
    {
        using var own = new TemporaryFolder();
        var random = new Random(seed);
        var file = own.PathOf("chain.db");
        // Anywhere around the borders of two sections; chains that begin later come from a snapshot, or have dropped blocks.
        var first = random.Next(2) == 0 ? 1UL : (ulong)random.Next(1, 300);
        var last = first + (ulong)random.Next(1, 560);
        var events = Enumerable.Range((int)first, (int)(last - first + 1))
            .ToDictionary(height => (ulong)height, height => Events(random, (ulong)height, people: 12));
        using (var store = new SqliteChainStore(file))
        {
            foreach (var (height, of) in events) Append(store, height, of);
            var kept = random.Next(3) == 0 ? first + (ulong)random.Next((int)(last - first)) : first;
            store.DropBlocksBelow(kept);
            first = kept;
        }

        using var again = new SqliteChainStore(file);
        for (var i = 0; i < 10; i++)
        {
            var filter = RandomFilter(random, people: 15, out var wanted);
            var from = new EventCursor(first + (ulong)random.Next((int)(last - first + 1)), (uint)random.Next(3));
            var naive = events.Where(block => block.Key >= from.Height).SelectMany(block => block.Value)
                .Where(e => e.Cursor >= from && wanted(e));
            Assert.Equal(naive, Scan(again, filter, from, last));
        }
    }

    [Fact]
    public void A_filter_that_never_matches_reads_the_events_of_no_block()
    {
        using var store = ChainOf(600);
        var strangers = Enumerable.Range(0, EventFilter.MaxDids)
            .Select(i => new Did(DidMethod.Vivim, Hash256.Of([1, (byte)i, (byte)(i >> 8)])));
        EventFilter[] filters =
        [
            new([PersonOf(1_000)], []),
            new(strangers, []),
            new([], [], subjects: strangers),
            EventFilter.Involving(PersonOf(1_000), []),
            new([], [LedgerEventType.ValidatorJailed]),
            // Everybody follows in every block, and nobody does the other.
            new([PersonOf(1), PersonOf(2)], [LedgerEventType.Unfollowed]),
        ];
        foreach (var filter in filters)
        {
            var chain = new CountingReader(store);
            Assert.Empty(Scan(chain, filter, default, 600));
            Assert.Equal(0, chain.EventReads);
            // Two sections, then the blocks before and after them.
            Assert.InRange(chain.Skips, 1, 6);
        }
    }

    [Fact]
    public void A_summary_from_before_subjects_were_listed_rules_out_no_subject_and_neither_does_its_section()
    {
        var present = EventSummary.Of(StoredEvents.Encode([EventOf(1, 0, LedgerEventType.Followed, 1)]));
        var older = present[..^1];
        var stranger = new EventFilter([], [], [PersonOf(9)]);

        Assert.False(stranger.MayMatch(EventSummary.Merge([present, present])));
        Assert.True(stranger.MayMatch(older) && stranger.MayMatch(EventSummary.Merge([present, older, present])));
    }

    [Fact]
    public void No_summary_rules_out_an_event_of_any_type_although_types_share_its_bits() =>
        Assert.All(Enum.GetValues<LedgerEventType>(), type =>
        {
            var happened = EventOf(1, 0, type, 1);
            var summary = EventSummary.Of(StoredEvents.Encode([happened]));
            EventFilter[] filters = [new([], [type]), new([happened.Actor], []), new([happened.Actor], [type], [happened.Subject])];
            Assert.All(filters, filter => Assert.True(filter.MayMatch(EventSummary.Merge([summary, summary]))));
        });

    [Fact]
    public void A_filter_that_matches_one_block_reads_that_one()
    {
        using var store = new SqliteChainStore(ChainFile);
        for (var height = 1UL; height <= 300; height++)
            Append(store, height, [EventOf(height, 0, LedgerEventType.Followed, height == 123 ? 7 : 1)]);
        var chain = new CountingReader(store);
        var found = Assert.Single(Scan(chain, new EventFilter([PersonOf(7)], []), default, 300));
        Assert.Equal((123UL, 1), (found.Height, chain.EventReads));
    }

    [Fact]
    public void A_scan_over_blocks_that_are_dropped_meanwhile_says_so_and_leaves_no_gap()
    {
        using var store = ChainOf(300);
        var scan = new EventScan(store, new EventFilter([PersonOf(1)], []), new EventCursor(10, 0));
        Assert.NotEmpty(scan.Step(300));
        store.DropBlocksBelow(280);
        Assert.Equal(280UL, Assert.Throws<EventsPrunedException>(() => scan.Step(300)).Oldest);
    }

    [Fact]
    public void Summaries_go_with_their_blocks()
    {
        using (var store = ChainOf(600)) store.DropBlocksBelow(530);
        using var connection = new SqliteConnection(SqliteDatabase.ConnectionString(ChainFile));
        connection.Open();
        using var summaries = connection.CreateCommand();
        summaries.CommandText = "SELECT (SELECT min(height) FROM event_summaries), (SELECT count(*) FROM section_summaries)";
        using var row = summaries.ExecuteReader();
        row.Read();
        Assert.Equal((530, 0), (row.GetInt32(0), row.GetInt32(1)));
    }

    [Fact]
    public void Blocks_from_a_snapshot_take_their_summaries_with_them()
    {
        using var store = ChainOf(300);
        var events = new[] { EventOf(400, 0, LedgerEventType.Followed, 7) };
        store.BeginReplacing();
        store.Replace(Record(400, events), [], []);
        Assert.Equal(events, Scan(store, new EventFilter([PersonOf(7)], []), new EventCursor(400, 0), 400));
        Assert.Throws<EventsPrunedException>(() =>
            new EventScan(store, new EventFilter([PersonOf(9)], []), new EventCursor(10, 0)).Step(400));
        for (var height = 401UL; height <= 600; height++) Append(store, height, [EventOf(height, 0, LedgerEventType.Followed, 1)]);
        // The section of 256 to 511 lacks blocks, so that it must not vouch for them.
        Assert.Throws<EventsPrunedException>(() =>
            new EventScan(store, new EventFilter([PersonOf(9)], []), new EventCursor(256, 0)).Step(600));
    }

    [Fact]
    public void A_step_finds_a_bounded_number_and_goes_on_in_the_middle_of_a_block()
    {
        using var store = new SqliteChainStore(ChainFile);
        LedgerEvent[] events = [.. Enumerable.Range(0, 300).Select(i => EventOf(1, (uint)i, LedgerEventType.Followed, i))];
        Append(store, 1, events);
        var scan = new EventScan(store, EventFilter.All, default);
        Assert.Equal(events.Take(EventScan.MaxEvents), scan.Step(1));
        Assert.Equal(new EventCursor(1, EventScan.MaxEvents), scan.Next);
        Assert.Equal(events.Skip(EventScan.MaxEvents), [.. scan.Step(1), .. scan.Step(1)]);
        Assert.Equal(new EventCursor(2, 0), scan.Next);
    }

    /// <summary>Blocks in each of which two people follow somebody; somebody else unfollows.</summary>
    private SqliteChainStore ChainOf(ulong blocks)
    {
        var store = new SqliteChainStore(ChainFile);
        for (var height = 1UL; height <= blocks; height++)
            Append(store, height,
            [
                EventOf(height, 0, LedgerEventType.Followed, 1), EventOf(height, 1, LedgerEventType.Followed, 2),
                EventOf(height, 2, LedgerEventType.Unfollowed, 3),
            ]);
        return store;
    }

    private static List<LedgerEvent> Scan(IChainReader chain, EventFilter filter, EventCursor from, ulong newest)
    {
        var found = new List<LedgerEvent>();
        for (var scan = new EventScan(chain, filter, from); scan.Next.Height <= newest;) found.AddRange(scan.Step(newest));
        return found;
    }

    private void Append(SqliteChainStore store, ulong height, IReadOnlyList<LedgerEvent> events) =>
        store.Append(Record(height, events), [], [], null);

    private BlockRecord Record(ulong height, IReadOnlyList<LedgerEvent> events)
    {
        var header = new BlockHeader
        {
            Version = BlockHeader.CurrentVersion,
            RulesVersion = 1,
            ChainId = "scanned",
            Height = height,
            Round = 0,
            TimeMs = 1,
            Proposer = default,
            Parent = default,
            TransactionRoot = default,
            ValidatorSetHash = default,
            NextValidatorSetHash = default,
            EvidenceRoot = default,
            ParentCertificateHash = default,
            StateRoot = default,
            ReceiptRoot = default,
            EventRoot = lastEvents,
        };
        var stored = StoredEvents.Encode(events);
        lastEvents = MerkleTree.Root(MerkleTree.LeafHashes(stored, LedgerEvent.Size));
        return new BlockRecord(height, new Block(header, [], [], null).ToBytes(), [], [], stored);
    }

    private static List<LedgerEvent> Events(Random random, ulong height, int people) =>
        random.Next(3) == 0
            ? []
            : [.. Enumerable.Range(0, random.Next(4)).Select(i =>
                EventOf(height, (uint)i, RandomType(random), random.Next(people)) with { Subject = PersonOf(random.Next(people)) })];

    private static LedgerEventType RandomType(Random random) => (LedgerEventType)random.Next(1, 9);

    private static LedgerEvent EventOf(ulong height, uint index, LedgerEventType type, int person) =>
        new(height, index, type, PersonOf(person), PersonOf(0), Hash256.Zero);

    private static Did PersonOf(int number) =>
        new(number % 2 == 0 ? DidMethod.Vivim : DidMethod.Key, Hash256.Of([(byte)number, (byte)(number >> 8)]));

    private static EventFilter RandomFilter(Random random, int people, out Func<LedgerEvent, bool> wanted)
    {
        List<Did> authors = [.. Enumerable.Range(0, random.Next(4)).Select(_ => PersonOf(random.Next(people)))];
        List<LedgerEventType> types = [.. Enumerable.Range(0, random.Next(3)).Select(_ => RandomType(random))];
        List<Did> subjects = [.. Enumerable.Range(0, random.Next(3)).Select(_ => PersonOf(random.Next(people)))];
        if (subjects is [var one] && random.Next(2) == 0)
        {
            wanted = e => (e.Actor == one || e.Subject == one) && Allows(types, e.Type);
            return EventFilter.Involving(one, types);
        }

        wanted = e => Allows(authors, e.Actor) && Allows(subjects, e.Subject) && Allows(types, e.Type);
        return new EventFilter(authors, types, subjects);

        static bool Allows<T>(List<T> list, T value) => list.Count == 0 || list.Contains(value);
    }

    /// <summary>Counts what a scan reads.</summary>
    private sealed class CountingReader(IChainReader chain) : IChainReader
    {
        public int EventReads { get; private set; }

        public int Skips { get; private set; }

        public byte[]? ReadEvents(ulong height)
        {
            EventReads++;
            return chain.ReadEvents(height);
        }

        public ulong SkipUnmatched(EventFilter filter, ulong from, ulong to)
        {
            Skips++;
            return chain.SkipUnmatched(filter, from, to);
        }

        public (ulong Oldest, ulong Newest) Heights() => chain.Heights();

        public BlockRecord? Read(ulong height) => chain.Read(height);

        public long? SizeOf(ulong height) => chain.SizeOf(height);

        public IReadOnlyList<ValidatorSetChange> SetChangesBelow(ulong height) => chain.SetChangesBelow(height);

        public TransactionPosition? Find(Hash256 transactionId) => chain.Find(transactionId);

        public IReadOnlyList<Hash256> ListTransactionIds(Hash256 lowest, int limit) =>
            chain.ListTransactionIds(lowest, limit);
    }
}
