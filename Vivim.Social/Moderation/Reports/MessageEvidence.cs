using Google.Protobuf;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Takedowns;

namespace Vivim.Social.Moderation.Reports;

/// <summary>Checks the private messages of a report.</summary>
internal static class MessageEvidence
{
    private const int MaxMessages = 50;
    private const int MaxPictures = 50;
    private const int MaxTextBytes = 256 << 10;

    /// <summary>Validates the messages.</summary>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT.</exception>
    public static void Validate(Target target, IList<ReportedMessage> messages)
    {
        if (messages.Count == 0) return;
        Require(messages.Count <= MaxMessages, $"a report has at most {MaxMessages} messages");
        Require(messages.Any(one => one.Author == target.Name), "the target must be the author of one of the messages");
        var pictures = messages.SelectMany(message => message.Pictures).ToList();
        var pictureBytes = pictures.Sum(picture => picture.Data.Length);
        Require(
            pictures.Count <= MaxPictures && pictureBytes <= ReportIntake.MaxPictureBytes,
            $"a report has at most {MaxPictures} pictures, with {ReportIntake.MaxPictureBytes >> 20} MiB together");
        Require(
            messages.Sum(message => message.CalculateSize()) - pictureBytes <= MaxTextBytes,
            $"the messages of a report have at most {MaxTextBytes >> 10} KiB together: select fewer");
        foreach (var message in messages)
        {
            Require(Did.TryParse(message.Author, out var did) && did.Method == DidMethod.Vivim, "an author is a did:vivim");
            message.SentAtMs = Math.Clamp(message.SentAtMs, 0, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds());
        }
    }

    /// <summary>Replaces the proofs of valid messages, and whatever the reporter claims of them, by the node's verdicts.</summary>
    public static async Task Verify(IList<ReportedMessage> messages, AuthorKeys keys, CancellationToken cancellation)
    {
        var bySigner = messages.ToLookup(message => (message.Author, Key: MessageProof.Verify(message, keys.ChainId)));
        foreach (var signed in bySigner)
        {
            var (author, signer) = signed.Key;
            var found = signer is { } key ? await keys.Find(Did.Parse(author), key, cancellation) : null;
            foreach (var message in signed)
            {
                message.IsProven = found is not null;
                message.IsByFormerKey = found is { IsFormer: true };
                message.IsByAgent = found is { IsAgent: true };

                // A leaked table or backup then proves nothing to others.
                message.Proof = ByteString.Empty;
            }
        }
    }

    private static void Require(bool holds, string rule)
    {
        if (!holds) throw ErrorReason.InvalidArgument.Because(rule);
    }
}
