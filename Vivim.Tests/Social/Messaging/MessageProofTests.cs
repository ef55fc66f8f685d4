using Google.Protobuf;
using Vivim.Protocol.Circles;
using Vivim.Protocol.V1;
using Vivim.Tests.Social.Messaging.Vectors;

namespace Vivim.Tests.Social.Messaging;

/// <summary>What a reporter can change, and what a moderator can learn.</summary>
public sealed class MessageProofTests
{
    private readonly MessageEvent sent = DisclosureVectors.CreateMessage();

    private OpenedPicture First => new(sent.Message.Attachments[0], ByteString.CopyFromUtf8("first picture"));

    [Fact]
    public void Any_change_of_a_reported_message_leaves_it_unproven()
    {
        var honest = MessageProof.Disclose(sent, withText: true, [First]);
        ReportedMessage[] changed =
        [
            new(honest) { Text = "Grüße" },
            new(honest) { Author = Cast.Bob.Did },
            new(honest) { SentAtMs = honest.SentAtMs + 1 },
            new(honest) { IsEdit = true },
            new(honest) { Pictures = { new ReportedPicture { Data = Cast.Zeros(1) } } },
            new(MessageProof.Disclose(sent, withText: false, [First])) { Text = "added" },
            MessageProof.Disclose(sent, withText: true, [First, First]),
            .. Enumerable.Range(0, honest.Proof.Length)
                .Select(length => new ReportedMessage(honest) { Proof = ByteString.CopyFrom(honest.Proof.Span[..length]) }),
        ];

        Assert.NotNull(MessageProof.Verify(honest, Cast.ChainId));
        Assert.All(changed, one => Assert.Null(MessageProof.Verify(one, Cast.ChainId)));
    }

    [Fact]
    public void A_report_holds_no_key_and_nothing_of_the_other_parts()
    {
        var report = MessageProof.Disclose(sent, withText: false, [First]).ToByteArray();
        var other = sent.Message.Attachments[1];
        ByteString[] secrets =
            [sent.Salt, ByteString.CopyFromUtf8(sent.Message.Content.Text), First.Attachment.Key, other.Key, other.Hash];

        Assert.All(secrets, secret => Assert.Equal(-1, report.AsSpan().IndexOf(secret.Span)));
    }
}
