using Google.Protobuf;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Protocol.Circles;

/// <summary>An attachment that a reporter has chosen, and its decrypted file.</summary>
public sealed record OpenedPicture(MessageAttachment Attachment, ByteString Data);

/// <summary>
/// Proves who has written a private message, without any key that decrypts (docs/spec/messages.md#proofs-of-authorship).
/// The author signs a blinded commitment to each part, so a reporter can open some parts and keep the others secret.
/// </summary>
public static class MessageProof
{
    private const string BlindDomain = "vivim/message-blind/v1";
    private const int Size = PublicKey.Size + Signature.Size;

    /// <summary>Returns the proof for a complete event. It is empty unless that is an edit, or a message but no call.</summary>
    public static ByteString Sign(MessageEvent sent, SigningKey key, string chainId)
    {
        if (sent is not ({ Edit: not null } or { Message.Call: null })) return ByteString.Empty;
        var signature = key.Sign(Frame(Describe(sent), ListCommitments(sent), chainId));
        return ByteString.CopyFrom([.. key.PublicKey.Bytes, .. signature.Bytes]);
    }

    /// <summary>Makes what a report carries of a message or an edit: its author, its time and the chosen parts.</summary>
    public static ReportedMessage Disclose(MessageEvent sent, bool withText, IReadOnlyList<OpenedPicture> pictures)
    {
        var reported = Describe(sent);
        reported.Text = withText ? GetText(sent) : "";
        reported.Pictures.AddRange(pictures.Select(picture => new ReportedPicture { Data = picture.Data }));
        if (sent.Proof.Length != Size) return reported;

        reported.Proof = new DisclosedProof
        {
            Proof = sent.Proof,
            Commitments = { ListCommitments(sent) },
            TextBlind = withText ? DeriveBlind(sent.Salt) : ByteString.Empty,
            PictureBlinds = { pictures.Select(picture => DeriveBlind(picture.Attachment.Key)) },
        }.ToByteString();
        return reported;
    }

    /// <summary>Returns the key that has signed all that a report shows, or null. Whose key it is, the chain says.</summary>
    public static PublicKey? Verify(ReportedMessage reported, string chainId)
    {
        if (!Did.TryParse(reported.Author, out _) || Parse(reported.Proof) is not { } proof) return null;
        if (!OpensText(proof, reported) || !OpensPictures(proof, reported)) return null;

        var key = new PublicKey(proof.Proof.Span[..PublicKey.Size]);
        var signature = new Signature(proof.Proof.Span[PublicKey.Size..]);
        return key.Verifies(Frame(reported, proof.Commitments, chainId), signature) ? key : null;
    }

    private static DisclosedProof? Parse(ByteString bytes)
    {
        try
        {
            var proof = DisclosedProof.Parser.ParseFrom(bytes);
            var isWellFormed = proof is { Proof.Length: Size, Commitments.Count: > 0, TextBlind.Length: 0 or Hash256.Size }
                && proof.Commitments.Concat(proof.PictureBlinds).All(one => one.Length == Hash256.Size);
            return isWellFormed ? proof : null;
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }

    private static bool OpensText(DisclosedProof proof, ReportedMessage reported) => proof.TextBlind.IsEmpty
        ? reported is { Text: "", Pictures.Count: > 0 }
        : proof.Commitments[0] == CommitToText(proof.TextBlind, reported.Text);

    /// <summary>Each commitment opens once, so that one picture cannot pass for several.</summary>
    private static bool OpensPictures(DisclosedProof proof, ReportedMessage reported)
    {
        if (proof.PictureBlinds.Count != reported.Pictures.Count) return false;
        var unopened = proof.Commitments.Skip(1).ToList();
        foreach (var (blind, picture) in proof.PictureBlinds.Zip(reported.Pictures))
        {
            if (!unopened.Remove(Commit(blind, Hash(picture.Data.Span)))) return false;
        }

        return true;
    }

    private static ReportedMessage Describe(MessageEvent sent) =>
        new() { Author = sent.Sender, SentAtMs = sent.TimestampMs, IsEdit = sent.Edit is not null };

    private static string GetText(MessageEvent sent) => sent.Edit?.Text ?? sent.Message?.Content?.Text ?? "";

    private static List<ByteString> ListCommitments(MessageEvent sent) =>
    [
        CommitToText(DeriveBlind(sent.Salt), GetText(sent)),
        .. (sent.Message?.Attachments ?? []).Select(file => Commit(DeriveBlind(file.Key), file.Hash)),
    ];

    private static byte[] Frame(ReportedMessage message, IEnumerable<ByteString> commitments, string chainId)
    {
        var body = new CanonicalWriter().Text(message.Author).I64(message.SentAtMs).U8(message.IsEdit ? (byte)1 : (byte)0);
        foreach (var commitment in commitments) body.Raw(commitment.Span);
        return SigningDomain.MessageProof.Frame(chainId, body.Written);
    }

    private static ByteString DeriveBlind(ByteString secret) =>
        Hash(new CanonicalWriter().Text(BlindDomain).Raw(secret.Span).Written);

    private static ByteString CommitToText(ByteString blind, string text) =>
        Commit(blind, Hash(ByteString.CopyFromUtf8(text).Span));

    private static ByteString Commit(ByteString blind, ByteString hash) => Hash([.. blind.Span, .. hash.Span]);

    private static ByteString Hash(ReadOnlySpan<byte> bytes) => ByteString.CopyFrom(Hash256.Of(bytes).Bytes);
}
