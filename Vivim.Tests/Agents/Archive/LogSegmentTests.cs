using Google.Protobuf;
using Vivim.Agents.Auditing;
using Vivim.Agents.Forms.V1;
using Vivim.Agents.Persistence;
using Vivim.Protocol;
using Vivim.Protocol.Decisions;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Archive;

public sealed class LogSegmentTests
{
    internal static readonly LogSegment Segment = new()
    {
        ChainId = "chain",
        FirstSequence = 7,
        Batches = { new AnchoredEntries { Anchor = ByteString.CopyFrom(new byte[32]), Entries = { ByteString.CopyFromUtf8("entry") } } },
    };

    [Fact]
    public void A_file_that_is_cut_anywhere_or_goes_on_is_refused()
    {
        var file = LogSegmentCodec.Encode(Segment);

        Assert.Equal(Segment, LogSegmentCodec.Decode(file));
        Assert.All(Enumerable.Range(0, file.Length), length => Assert.Throws<InvalidDataException>(() => LogSegmentCodec.Decode(file[..length])));
        Assert.Throws<InvalidDataException>(() => LogSegmentCodec.Decode([.. file, 1]));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_baseline_counts_only_if_the_log_names_it(bool isNamed)
    {
        var baseline = new LogBaseline { LastSequence = 6, LastHash = ByteString.CopyFrom(new byte[32]), NextNonce = 2 };
        var hash = Hash256.Of(baseline.ToByteArray());
        var audit = new CompletenessAudit(anchoredBeforeMs: 0, baseline, hash);
        var entry = new DecisionLogEntry
        {
            Sequence = 7,
            PreviousHash = baseline.LastHash,
            Kind = DecisionLogKind.SegmentDeleted,
            Detail = $"entries 1 to 3; baseline {(isNamed ? hash : Hash256.Of([]))}",
        };

        audit.Visit(new StoredEntry(7, entry.ToByteArray()));

        Assert.Equal(isNamed ? [] : ["entries 1 to 6 are gone, and no entry records that"], audit.Finish(anchorsOnChain: 2).Findings);
    }
}
