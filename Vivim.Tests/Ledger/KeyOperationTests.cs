using Vivim.Ledger.Execution;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Ledger;

public sealed class KeyOperationTests
{
    private readonly TestChain chain = new(rulesVersion: 2);
    private readonly Identity ann;

    public KeyOperationTests() => ann = new Identity(chain, "first", "code", "first");

    private V1.TransactionBody Follow => new() { Follow = new() { Followee = ann.Did.ToString() } };

    [Theory]
    [InlineData(0, "OK")]
    [InlineData(1, "UNDO_TOO_LATE")]
    [InlineData(1_000, "UNDO_TOO_LATE")]
    public void The_undo_window_closes_after_exactly_72_hours_of_block_time(long lateMs, string outcome)
    {
        ann.Send(ann.Operate("first", 0, "thief", "thief"));
        chain.NextTimeMs = chain.Ledger.Tip.TimeMs + (72 * 3_600_000) + lateMs;

        Assert.Equal(outcome, ann.Send(ann.Operate("code", 0, "second", "code")));
        // Once a block has passed the window, an undo costs nobody a place in a block.
        var height = chain.NextHeight;
        Assert.Equal(lateMs == 0 ? "KEY_TOO_WEAK" : "UNDO_TOO_LATE", ann.Send(ann.Operate("code", 0, "third", "code")));
        Assert.Equal(height, chain.NextHeight);
    }

    [Fact]
    public void An_undo_marks_all_later_operations_and_removes_their_devices_and_endpoints()
    {
        ann.Send(ann.Operate("first", 0, "thief", "thief"));
        ann.Send(ann.Operate("thief", 1, "fence", "fence"));
        Assert.Equal("OK", ann.Send("fence", ann.Adding("bug")));
        Assert.Equal("OK", ann.Send("fence", Endpoints("tor:fence")));

        var events = chain.Commit(ann.Operate("code", 0, "second", "code", "second")).Events;

        Assert.Equal(
            [("KEYS_UNDONE", "thief", 1UL), ("KEYS_UNDONE", "fence", 2UL), ("KEYS_ROTATED", "second", 3UL)],
            events.Select(e => (e.TypeName, Array.Find(["thief", "fence", "second"], key => Identity.KeyOf(key) == e.Subject.Key)!,
                e.Detail!.Value.Amount)));
        Assert.Equal([0u, 3u, 3u, 0u], Enumerable.Range(0, 4).Select(number => ann.Entry((uint)number)!.UndoneBy));
        string[] revoked = ["first", "thief", "fence", "bug"];
        Assert.All(revoked, key => Assert.Equal("SIGNER_NOT_AUTHORIZED", ann.Send(key, Follow)));
        byte[][] gone =
            [StateKey.Devices(ann.Did), StateKey.Endpoints(ann.Did), .. revoked.Select(key => StateKey.SigningKey(Identity.KeyOf(key)))];
        Assert.All(gone, key => Assert.Null(chain.Ledger.State.Get(key)));
        Assert.Equal("SELF_FOLLOW", ann.Send("second", Follow));
    }

    [Fact]
    public void A_thief_gains_nothing_behind_the_undo_in_its_block()
    {
        ann.Send(ann.Operate("first", 0, "thief", "thief"));

        var block = chain.Commit(
            ann.Operate("code", 0, "second", "code"), ann.Sign("thief", ann.Adding("bug")), ann.Operate("thief", 1, "fence", "fence"));

        Assert.Equal([ReceiptCode.Ok, ReceiptCode.KeysChanged, ReceiptCode.KeysChanged], block.Receipts.Select(receipt => receipt.Code));
    }

    [Fact]
    public void A_thief_who_uses_up_the_limit_of_operations_does_not_stop_the_undo()
    {
        for (var number = 0u; number < 16; number++) Assert.Equal("OK", ann.Send(ann.Operate("first", number, "first", "code", "first")));

        Assert.Equal("TOO_MANY_KEY_OPERATIONS", ann.Send(ann.Operate("first", 16, "first", "first")));
        Assert.Equal("OK", ann.Send(ann.Operate("code", 0, "second", "code", "second")));
        Assert.Equal("TOO_MANY_KEY_OPERATIONS", ann.Send(ann.Operate("second", 17, "third", "code")));
        for (var number = 17u; number < 32; number++) Assert.Equal("OK", ann.Send(ann.Operate("code", number, "second", "code", "second")));
        Assert.Equal("TOO_MANY_KEY_OPERATIONS", ann.Send(ann.Operate("code", 32, "third", "code")));
        chain.NextTimeMs += KeyLogEntry.UndoWindowMs;
        chain.Commit();
        Assert.Equal("OK", ann.Send(ann.Operate("second", 32, "third", "code")));
    }

    [Fact]
    public void A_rotation_key_has_one_place_in_a_block()
    {
        var rules = new InclusionRules(chain.Ledger.State, chain.Ledger.Tip);
        var first = ann.Operate("code", 0, "second", "code");
        var second = ann.Sign("code", V1.TransactionBody.Parser.ParseFrom(first.Body.Span), Did.OfKey(Identity.KeyOf("code")), ahead: 1);

        Assert.Null(rules.TryInclude(TestChain.Decode(first)));
        Assert.Equal(RefusalReason.NonceTooFar, rules.TryInclude(TestChain.Decode(second))?.Reason);
    }

    [Fact]
    public void Nobody_claims_a_key_without_its_consent()
    {
        var bob = new Identity(chain, "bob", "bob");
        var undo = V1.TransactionBody.Parser.ParseFrom(ann.Operate("code", 0, "second", "code").Body.Span).KeyOperation;
        (undo.Identity, undo.PreviousKeys) = ($"{bob.Did}", Google.Protobuf.ByteString.CopyFrom(bob.Entry(0)!.Keys.Hash.Bytes));

        Assert.Equal("NO_CONSENT", bob.Send(bob.Sign("bob", new() { KeyOperation = undo }, Did.OfKey(Identity.KeyOf("bob")))));
        Assert.Equal("NO_CONSENT", bob.Send("bob", ann.Adding("phone")));
        Assert.Equal("KEY_IN_USE", ann.Send(ann.Operate("code", 0, "bob", "code")));
    }

    [Fact]
    public void A_device_acts_up_to_its_last_height_and_not_behind_its_removal()
    {
        var last = chain.NextHeight + 1;
        ann.Send("first", ann.Adding("phone", last));
        Assert.Equal("SELF_FOLLOW", ann.Send("phone", new(Follow) { ExpiryHeight = last }));
        Assert.Equal("SIGNER_NOT_AUTHORIZED", ann.Send("phone", new(Follow) { ExpiryHeight = last + 1 }));

        ann.Send("first", ann.Adding("tablet"));
        Assert.Equal("SIGNER_NOT_AUTHORIZED", ann.Send(ann.Operate("tablet", 0, "tablet", "tablet")));
        var removal = ann.Sign("first", new() { RemoveDevice = new() { Key = Identity.TextOf("tablet") } });
        Assert.Equal(ReceiptCode.KeysChanged, chain.Commit(removal, ann.Sign("tablet", Follow, ahead: 1)).Receipts[1].Code);
    }

    [Fact]
    public void Devices_and_endpoints_are_bounded()
    {
        for (var i = 0; i < Device.MaxCount; i++) Assert.Equal("OK", ann.Send("first", ann.Adding($"device-{i}")));
        Assert.Equal("TOO_MANY_DEVICES", ann.Send("first", ann.Adding("another")));
        Assert.Equal("OK", ann.Send("first", Endpoints([.. Enumerable.Repeat("a:" + new string('b', 254), 8)])));
        string[][] bad =
            [[.. Enumerable.Repeat("a:b", 9)], ["a:" + new string('b', 255)], ["example.org"], ["1:b"], ["a:b c"], ["a:\e[2J"]];
        Assert.All(bad, uris => Assert.Equal("MALFORMED", ann.Send("first", Endpoints(uris))));
    }

    /// <summary>The model is the list of operations in force, as the did:plc specification describes it.</summary>
    [SeededProperty(cases: 25)]
    public void Random_operations_agree_with_a_plain_list(int seed)
    {
        var (random, own) = (new Random(seed), new TestChain(rulesVersion: 2));
        string[] keys = ["a", "b", "c", "d"];
        var person = new Identity(own, "signing 0", keys[..3]);
        List<(uint Number, string[] Keys, int Rank, long TimeMs)> inForce = [(0, keys[..3], 0, 0)];
        var count = 1u;
        for (var step = 0; step < 30 && count <= 16; step++)
        {
            own.NextTimeMs += random.Next(3) * 20 * 3_600_000L;
            var (signer, previous, now) = (keys[random.Next(4)], count - 1 - (uint)random.Next((int)Math.Min(count, 4)), own.NextTimeMs);
            string[] next = [.. keys.OrderBy(_ => random.Next()).Take(random.Next(2, 5))];
            var at = inForce.FindIndex(operation => operation.Number == previous);
            var rank = at < 0 ? -1 : Array.IndexOf(inForce[at].Keys, signer);
            var isValid = rank >= 0
                && (at == inForce.Count - 1 || (rank < inForce[at + 1].Rank && now - inForce[at + 1].TimeMs <= 72 * 3_600_000L));

            Assert.Equal(isValid, person.Send(person.Operate(signer, previous, $"signing {count}", next)) == "OK");
            if (isValid) inForce = [.. inForce.Take(at + 1), (count++, next, rank, now)];
            var entries = Enumerable.Range(0, (int)count).Select(number => person.Entry((uint)number)!);
            Assert.Equal(inForce.Select(operation => operation.Number), entries.Where(e => e.UndoneBy == 0).Select(e => e.Number));
            var record = IdentityRecord.FromBytes(own.Ledger.State.Get(StateKey.Identity(person.Did)));
            Assert.Equal(inForce[^1].Keys.Select(Identity.KeyOf), record.RotationKeys);
        }
    }

    private static V1.TransactionBody Endpoints(params string[] uris) =>
        new() { SetEndpoints = new() { Endpoints = { uris.Select(uri => new V1.EndpointEntry { Type = "mailbox", Uri = uri }) } } };
}
