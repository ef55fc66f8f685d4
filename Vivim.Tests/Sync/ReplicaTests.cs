using Google.Protobuf;
using Vivim.Devices.Crypto;
using Vivim.Devices.Replicas;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Sync.Documents;
using Vivim.Sync.Logs;
using Vivim.Sync.Ranges;
using Vivim.Sync.Sessions;

namespace Vivim.Tests.Sync;

public sealed class ReplicaTests : IDisposable
{
    private readonly ReplicaRig rig = new();

    public void Dispose() => rig.Dispose();

    [SeededProperty(8)]
    public async Task Devices_converge_under_shuffled_doubled_and_cut_delivery(int seed)
    {
        var random = new Random(seed);
        using var own = new ReplicaRig();
        RigDevice[] devices = [await own.OpenDevice("a"), await own.OpenDevice("b"), await own.OpenDevice("c")];
        var home = own.OpenOperator();
        for (var step = 0; step < 40; step++)
        {
            own.Clock.AdjustTime(own.Clock.GetUtcNow() + TimeSpan.FromSeconds(random.Next(-2, 4)));
            var device = devices[random.Next(devices.Length)];
            var value = random.Next(4) == 0 ? null : $"{random.Next(100)}:0";
            var document = random.GetItems([Documents.Drafts, Documents.Lists, Documents.Reads], 1)[0];
            device.Replica.Write([new EntryKey(document, $"{random.Next(2)}")], value);
            if (random.Next(3) == 0 && devices[random.Next(devices.Length)].Operations() is { Count: > 0 } operations)
            {
                device.Begin().Store(random.GetItems(operations.ToArray(), random.Next(2 * operations.Count)));
            }

            if (random.Next(4) == 0) await device.SyncWithCut(home, answers: random.Next(6));
        }

        var all = devices.SelectMany(device => device.Operations()).ToArray();
        foreach (var device in devices.Concat(devices)) Assert.True((await device.Sync(home)).IsEqual);
        var newcomer = await own.OpenDevice("d");
        random.Shuffle(all);
        foreach (var batch in all.Chunk(7)) newcomer.Begin().Store(batch);

        Assert.NotEmpty(all);
        Assert.All(devices, device => Assert.Equal(newcomer.Show(), device.Show()));
    }

    [SeededProperty]
    public void Merging_is_commutative_associative_and_idempotent(int seed)
    {
        var random = new Random(seed);
        var ids = Enumerable.Range(0, 8).Select(n => NegentropyTests.Item(n).Id).ToArray();
        var states = ids.Select((id, n) => Register.Of(
            new Write(id, (ulong)random.Next(3), random.Next(3) == 0 ? null : $"é{n}"), ids[..n].Where(
                _ => random.Next(3) == 0))).ToList();
        Register[] delivered = [.. states, .. random.GetItems(states.ToArray(), 5)];
        random.Shuffle(delivered);

        var stepwise = delivered.Aggregate(
            Register.Empty, (state, next) => Register.FromBytes(Register.Merge([next, state]).ToBytes()));

        Assert.Equal(Register.Merge(states).ToBytes(), stepwise.ToBytes());
    }

    [Fact]
    public async Task Concurrent_changes_are_decided_alike_and_the_loser_stays_until_the_next_edit()
    {
        var (laptop, phone, home) = await OpenPair();
        var mark = new EntryKey(Documents.Reads, "home");
        laptop.Draft("kept", "first");
        await SyncAll(home, laptop, phone);

        laptop.Draft("trip", "earlier");
        laptop.Draft("kept", "edited");
        laptop.Replica.Write([mark], "10:0");
        rig.Clock.Advance(TimeSpan.FromSeconds(1));
        phone.Draft("trip", "later");
        phone.Draft("kept", null);
        phone.Replica.Write([mark], "9:5");
        await SyncAll(home, phone, laptop, phone);

        Assert.Equal(laptop.Show(), phone.Show());
        Assert.Equal(
            ("later", "edited", "10:0"), (phone.DraftOf("trip"), phone.DraftOf("kept"), phone.Replica.Find(mark)!.Value));
        Assert.Equal(
            [(ResolutionRule.ValueOverRemoval, null), (ResolutionRule.Latest, "earlier")],
            phone.Replica.ListConflicts().Select(one => (one.Outcome.Rule, one.Outcome.Losers.Single().Value)));
        phone.Draft("trip", "both");
        phone.Draft("kept", null);
        await SyncAll(home, phone, laptop);
        Assert.Empty(laptop.Replica.ListConflicts());
        Assert.Equal(["both"], laptop.Replica.List(Documents.Drafts).Select(draft => draft.Value));
        Assert.Equal(1, (await laptop.Sync(home)).Rounds);
    }

    [Fact]
    public async Task Large_and_many_changes_travel_in_pages()
    {
        var (laptop, phone, home) = await OpenPair();
        laptop.Replica.Write(Enumerable.Range(0, 1_100).Select(n => new EntryKey(Documents.Lists, "long", $"{n}")), "");
        laptop.Replica.Write(
            Enumerable.Range(0, 20).Select(n => new EntryKey(Documents.Drafts, $"{n}")), new string('x', 64 << 10));

        await SyncAll(home, laptop);
        var report = await phone.Sync(home);

        Assert.Equal((1_120, true), (report.Received, report.IsEqual));
        Assert.Equal(laptop.Show(), phone.Show());
        var refusal = Assert.Throws<MalformedException>(() => laptop.Draft("x", new string('x', 65_537)));
        Assert.Contains("65537 bytes", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_old_copy_of_a_store_begins_a_new_log()
    {
        var (laptop, _, home) = await OpenPair();
        laptop.Draft("a", "before the backup");
        await laptop.Sync(home);
        var restored = await rig.CopyDevice("laptop", "restored");
        laptop.Draft("b", "after the backup");
        await laptop.Sync(home);

        restored.Draft("c", "after the restore");
        var report = await restored.Sync(home);

        Assert.True(report is { HasNewLog: true, IsEqual: true });
        Assert.Equal((2, 3), (restored.Replica.ReadStatus().Logs, restored.Replica.List(Documents.Drafts).Count));
        Assert.Empty(restored.Replica.ListForks());
    }

    [Fact]
    public async Task A_fork_that_the_vector_clocks_hide_is_found_by_ranges_and_named()
    {
        var (laptop, _, home) = await OpenPair();
        laptop.Draft("a", "shared");
        await laptop.Sync(home);
        var copy = await rig.CopyDevice("laptop", "copy");
        laptop.Draft("b", "by the laptop");
        copy.Draft("c", "by the copy");
        await laptop.Sync(home);
        await copy.Sync(rig.OpenOperator());

        await SyncAll(home, copy, laptop);

        Assert.Equal(laptop.Show(), copy.Show());
        Assert.Equal(3, laptop.Replica.List(Documents.Drafts).Count);
        Assert.Equal([(2UL, 2u)], laptop.Replica.ListForks().Select(fork => (fork.Sequence, fork.Operations)));
    }

    [Theory]
    [InlineData("signature", "OPERATION_INVALID", "signature does not verify")]
    [InlineData("person", "OPERATION_INVALID", "it is not of")]
    [InlineData("sequence", "OPERATION_INVALID", "sequence must be")]
    [InlineData("future", "OPERATION_IN_FUTURE", "3600 s ahead")]
    public async Task One_bad_operation_refuses_its_whole_batch(string fault, string reason, string cause)
    {
        var (laptop, phone, _) = await OpenPair();
        laptop.Draft("a", "text");
        var good = laptop.Operations().Single();
        var body = OperationBody.Parser.ParseFrom(good.Body);
        if (fault == "person") body.Person = $"{new Did(DidMethod.Vivim, Hash256.Zero)}";
        if (fault == "future") body.Clock += 3_600_000_000;
        body.Sequence = fault == "sequence" ? ulong.MaxValue : 2;
        var signature = laptop.Author.Key.Sign(SigningDomain.SyncOperation.Frame(ReplicaRig.ChainId, body.ToByteArray()));
        var bad = new SignedOperation { Body = body.ToByteString(), Signature = ByteString.CopyFrom(signature.Bytes) };
        if (fault == "signature") bad.Signature = good.Signature;

        var refusal = Assert.Throws<CallRefusedException>(() => phone.Begin().Store([good, bad]));

        Assert.Equal(reason, refusal.Reason.Name);
        Assert.Matches($"operation 2 of 2.*{cause}", refusal.Message);
        Assert.Equal(0, phone.Replica.ReadStatus().Operations);
    }

    [Fact]
    public async Task An_operators_forgeries_have_no_effect_and_do_not_spread()
    {
        var (laptop, phone, home) = await OpenPair();
        laptop.Draft("a", "removed since");
        using var stranger = Person.KeyOf("operator");
        var moved = OperationBody.Parser.ParseFrom(laptop.Operations().Single().Body);
        moved.Key = $"{Did.OfKey(stranger.PublicKey)}";
        var invented = new OperationBody(moved) { Sequence = 2 };
        ChangeCipher.Encrypt(invented, new EntryChange { Name = "a", Value = "invented" }, Aead.GenerateKey());

        phone.Begin().Store(
            [.. new[] { moved, invented }.Select(body => Operation.Sign(body, stranger, ReplicaRig.ChainId).Message)]);

        Assert.Null(phone.DraftOf("a"));
        Assert.True(phone.Replica.ReadStatus() is { Invalid: 1, Locked: 1 });
        Assert.True(await phone.Sync(home) is { Sent: 0, IsEqual: false });
    }

    [Fact]
    public async Task An_edit_under_a_wrong_clock_still_reaches_the_operator_once_the_clock_is_right()
    {
        var (laptop, phone, home) = await OpenPair();
        rig.Clock.Advance(TimeSpan.FromDays(365));
        laptop.Draft("a", "text");
        rig.Clock.AdjustTime(rig.Clock.GetUtcNow() - TimeSpan.FromDays(365));

        await SyncAll(home, laptop, phone);

        Assert.Equal("text", phone.DraftOf("a"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_peer_that_never_finishes_is_left_with_a_reason(bool hasEndlessPages)
    {
        var laptop = await rig.OpenDevice("laptop");
        var head = SyncMessages.DescribeSet(Hash256.Zero, 1);
        head.Clock = new VectorClock { Logs = { ["log"] = hasEndlessPages ? 1UL : 0 } };
        var frame = NegentropyCore.Initiate(RangeSet.Of(Enumerable.Range(0, 100).Select(NegentropyTests.Item)));

        var refusal = await Assert.ThrowsAsync<CallRefusedException>(() => laptop.Sync(Answer));

        Assert.Equal(ErrorReason.SyncUnfinished, refusal.Reason);

        Task<SyncPacket> Answer(SyncPacket request, CancellationToken cancellation) => Task.FromResult(request switch
        {
            { Want: not null } => SyncMessages.Object(new ChangeSet { NextPageToken = "more" }),
            { Have: not null } => SyncMessages.Have(frame),
            _ => SyncMessages.Head(head),
        });
    }

    private static async Task SyncAll(Exchange home, params RigDevice[] devices)
    {
        foreach (var device in devices) Assert.True((await device.Sync(home)).IsEqual);
    }

    private async Task<(RigDevice Laptop, RigDevice Phone, Exchange Home)> OpenPair() =>
        (await rig.OpenDevice("laptop"), await rig.OpenDevice("phone"), rig.OpenOperator());
}
