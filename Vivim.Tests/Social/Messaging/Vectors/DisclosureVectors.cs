using Google.Protobuf;
using Vivim.Protocol.Circles;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Social.Messaging.Vectors;

/// <summary>Proofs of authorship, and what a report carries of them.</summary>
internal static class DisclosureVectors
{
    public static List<DisclosureVector> Make()
    {
        var message = CreateMessage();
        var edit = Sign(new MessageEvent { Edit = new() { Target = Cast.DeriveId("message"), Text = "later" } });
        return
        [
            Disclose("a text without its pictures", message, withText: true, picture: null, isProven: true),
            Disclose("a text and one picture", message, withText: true, "second picture", isProven: true),
            Disclose("a picture without its text", message, withText: false, "second picture", isProven: true),
            Disclose("an edit", edit, withText: true, picture: null, isProven: true),
            Disclose("another picture", message, withText: true, "third picture", isProven: false),
            Disclose("no part", message, withText: false, picture: null, isProven: false),
            WithProof("no proof", ByteString.Empty),
            WithProof("a short proof", Cast.Zeros(95)),
            WithProof("a proof of zeros", Cast.Zeros(96)),
            WithProof("a proof for another chain", MessageProof.Sign(edit, Cast.Alice.Key, Cast.OtherChainId)),
        ];

        DisclosureVector WithProof(string name, ByteString proof) =>
            Disclose(name, new MessageEvent(edit) { Proof = proof }, withText: true, picture: null, isProven: false);
    }

    /// <summary>Alice's message with two pictures, whose bytes are their names.</summary>
    public static MessageEvent CreateMessage() => Sign(new MessageEvent
    {
        Message = new SocialMessage
        {
            Type = MessageType.Image,
            Content = new() { Text = "Grüße 👋" },
            Attachments = { Attach("first picture"), Attach("second picture") },
        },
    });

    private static MessageAttachment Attach(string name) => new()
    {
        Name = name,
        Key = ByteString.CopyFrom(Cast.Derive($"key of {name}")),
        Hash = ByteString.CopyFrom(Cast.Derive(name)),
    };

    private static MessageEvent Sign(MessageEvent sent)
    {
        sent.Salt = ByteString.CopyFrom(Cast.Derive($"{sent.ActionCase}"), 0, CircleFields.SaltSize);
        sent.Sender = Cast.Alice.Did;
        sent.TimestampMs = 1_800_000_000_000;
        sent.Proof = MessageProof.Sign(sent, Cast.Alice.Key, Cast.ChainId);
        return sent;
    }

    private static DisclosureVector Disclose(string name, MessageEvent sent, bool withText, string? picture, bool isProven)
    {
        var data = picture is null ? null : ByteString.CopyFromUtf8(picture);
        var reported = MessageProof.Disclose(sent, withText, data is null ? [] : [new(sent.Message.Attachments[^1], data)]);
        return new DisclosureVector(name, sent.ToByteArray(), withText, data?.ToByteArray(), reported.ToByteArray(), isProven);
    }
}
