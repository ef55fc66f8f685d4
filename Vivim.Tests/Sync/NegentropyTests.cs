using System.Text;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Sync.Ranges;

namespace Vivim.Tests.Sync;

public sealed class NegentropyTests
{
    /// <summary>An item of Vivim.Tests/scripts/interop/negentropy.mjs.</summary>
    internal static RangeItem Item(int number) =>
        new(1_700_000_000 + ((ulong)number / 3), Hash256.Of(Encoding.ASCII.GetBytes($"{number}")));

    [SeededProperty(40)]
    public void The_initiator_finds_exactly_the_differences(int seed, bool hasTimestamps)
    {
        var random = new Random(seed);
        var all = Enumerable.Range(0, random.Next(6_000))
            .Select(n => hasTimestamps ? Item(n) : Item(n) with { Timestamp = 0 }).ToList();
        var ours = Sample();
        var theirs = Sample();

        var found = Reconcile(RangeSet.Of(ours), RangeSet.Of(theirs), out _);

        Assert.True(found.Have.SetEquals(ours.Except(theirs)));
        Assert.True(found.Need.SetEquals(theirs.Except(ours).Select(item => item.Id)));

        List<RangeItem> Sample()
        {
            var share = random.GetItems([0, 0.01, 0.5, 0.999, 1], 1)[0];
            return all.FindAll(_ => random.NextDouble() < share);
        }
    }

    [Theory]
    [InlineData(0, 1_000)]
    [InlineData(10, 8_000)]
    public void The_bytes_grow_with_the_difference_and_not_with_the_set(int missing, int maxBytes)
    {
        var items = Enumerable.Range(0, 50_000).Select(Item).ToList();

        var found = Reconcile(RangeSet.Of(items.SkipLast(missing)), RangeSet.Of(items), out var bytes);

        Assert.Equal(missing, found.Need.Count);
        Assert.InRange(bytes, 1, maxBytes);
    }

    [Theory]
    [InlineData("", "not of negentropy V1")]
    [InlineData("7100", "not of negentropy V1")]
    [InlineData("610021", "longer than an id")]
    [InlineData("61000003", "unknown mode")]
    [InlineData("610201ff00010100", "out of order")]
    [InlineData("61ffffffffffffffffffff7f", "more than 64 bits")]
    [InlineData("61000002ffffffff7f", "")]
    public void An_invalid_frame_is_refused_with_its_cause(string frame, string cause)
    {
        var refusal = Assert.Throws<MalformedException>(
            () => NegentropyCore.Answer(RangeSet.Of([]), Convert.FromHexString(frame)));

        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Another_version_is_answered_with_ours() =>
        Assert.Equal([0x61], NegentropyCore.Answer(RangeSet.Of([]), [0x62, 1, 2]));

    [SeededProperty(300)]
    public void A_mutated_frame_is_refused_or_gets_a_bounded_answer(int seed)
    {
        var set = RangeSet.Of(Enumerable.Range(0, 200).Select(Item));
        var frame = Mutation.Of(
            NegentropyCore.Initiate(RangeSet.Of(Enumerable.Range(20, 200).Select(Item))), new Random(seed));

        var failure = Record.Exception(
            () => Assert.InRange(NegentropyCore.Answer(set, frame).Length, 1, NegentropyCore.MaxFrameBytes));

        Assert.True(failure is null or MalformedException, $"{failure}");
    }

    private static Differences Reconcile(RangeSet initiator, RangeSet responder, out int bytes)
    {
        var found = new Differences();
        bytes = 0;
        for (var frame = NegentropyCore.Initiate(initiator); frame is not null;)
        {
            var answer = NegentropyCore.Answer(responder, frame);
            bytes += frame.Length + answer.Length;
            Assert.InRange(bytes, 1, 10_000_000);
            frame = NegentropyCore.Continue(initiator, answer, found);
        }

        return found;
    }
}
