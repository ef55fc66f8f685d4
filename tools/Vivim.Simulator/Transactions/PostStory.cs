using Google.Protobuf;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Simulator.Transactions;

/// <summary>Two persons post, react, befriend and moderate. Each action is also tried where the rules make it fail.</summary>
internal sealed class PostStory
{
    private const ReceiptCode Ok = ReceiptCode.Ok;

    private static readonly ByteString Nothing = ByteString.CopyFrom(Hash256.Of("nothing"u8).Bytes);
    private static readonly string Nobody = new Did(DidMethod.Vivim, Hash256.Of("nobody"u8)).ToString();

    private readonly Story story = new();
    private readonly (Did Did, SigningKey Key) ann;
    private readonly (Did Did, SigningKey Key) bob;
    private readonly ByteString post;

    private PostStory(string name, Action<PostStory> chapter)
    {
        (ann, bob) = (Register($"ann who {name}"), Register($"bob who {name}"));
        post = Add("ann posts", Ok, ann, new() { Post = new() { Files = Files("hello"), Mentions = { $"{bob.Did}" } } });
        chapter(this);
    }

    private static V1.PostCids Files(string text) =>
        new() { Document = $"{Cid.Of(CidCodec.Raw, System.Text.Encoding.ASCII.GetBytes(text))}" };

    /// <summary>Signs three stories, since one would take too many heights. Each has its own persons, so they can share a chain.</summary>
    public static IEnumerable<Story> Write(uint rulesVersion) =>
    [
        new PostStory("edits", s => s.EditAndDelete()).story,
        new PostStory("befriends", s => s.Befriend(rulesVersion)).story,
        new PostStory("moderates", s => s.Moderate()).story,
    ];

    private void EditAndDelete()
    {
        Add("bob edits ann's post", ReceiptCode.NotTheAuthor, bob, Edit());
        Add("bob deletes ann's post", ReceiptCode.NotTheAuthor, bob, new() { DeletePost = new() { Post = post } });
        Add("ann edits", Ok, ann, Edit());
        Add("bob replies and quotes", Ok, bob, new() { Post = new() { Files = Files("hi"), ReplyTo = post, Quote = post } });
        Add("bob replies to nothing", ReceiptCode.PostUnknown, bob, new() { Post = new() { Files = Files("hi"), ReplyTo = Nothing } });
        Add("bob mentions nobody", ReceiptCode.PersonUnknown, bob, new() { Post = new() { Files = Files("hi"), Mentions = { Nobody } } });
        Add("bob reacts", Ok, bob, React());
        Add("bob reacts again", ReceiptCode.AlreadyReacted, bob, React());
        Add("ann deletes", Ok, ann, new() { DeletePost = new() { Post = post } });
        Add("ann edits her deleted post", ReceiptCode.PostDeleted, ann, Edit());
        Add("bob quotes the deleted post", ReceiptCode.PostDeleted, bob, new() { Post = new() { Files = Files("hi"), Quote = post } });
        Add("bob takes his reaction back", Ok, bob, new() { Unreact = new() { Post = post } });
        Add("bob takes it back again", ReceiptCode.NotReacted, bob, new() { Unreact = new() { Post = post } });
        Add("bob reacts to the deleted post", ReceiptCode.PostDeleted, bob, React());

        V1.TransactionBody Edit() => new() { EditPost = new() { Post = post, Files = Files("hello again") } };

        V1.TransactionBody React() => new() { React = new() { Post = post, Emoji = "+" } };
    }

    private void Befriend(uint rulesVersion)
    {
        Add("ann sets her profile", Ok, ann, new() { SetProfile = new() { Files = Files("Ann") } });
        Add("ann anchors a batch", Ok, ann, new() { Anchor = new() { Root = Nothing, Count = 3, Kind = "files" } });
        if (rulesVersion < FriendshipConsent.RulesVersion) AskInPublic();
        else AskInPrivate();
    }

    private void AskInPublic()
    {
        Step("ann asks herself", ReceiptCode.PersonUnknown, ann, ann, V1.FriendshipStep.Request);
        Step("ann asks bob", Ok, ann, bob, V1.FriendshipStep.Request);
        Step("ann accepts her own request", ReceiptCode.NoRequest, ann, bob, V1.FriendshipStep.Accept);
        Step("bob asks back", ReceiptCode.AlreadyRequested, bob, ann, V1.FriendshipStep.Request);
        Step("bob ends what has not begun", ReceiptCode.NotFriends, bob, ann, V1.FriendshipStep.End);
        Step("bob declines", Ok, bob, ann, V1.FriendshipStep.Decline);
        Step("bob asks ann", Ok, bob, ann, V1.FriendshipStep.Request);
        Step("ann accepts", Ok, ann, bob, V1.FriendshipStep.Accept);
        Step("ann declines too late", ReceiptCode.NoRequest, ann, bob, V1.FriendshipStep.Decline);
        Step("ann ends the friendship", Ok, ann, bob, V1.FriendshipStep.End);
    }

    private void AskInPrivate()
    {
        Step("ann asks bob in public", null, ann, bob, V1.FriendshipStep.Request);
        Accept("ann accepts herself", ReceiptCode.PersonUnknown, ann, Ask(ann, ann));
        Accept("ann accepts her own request", ReceiptCode.NoRequest, ann, Ask(ann, bob));
        Accept("bob accepts what he has signed for ann", ReceiptCode.NoRequest, bob, Ask((ann.Did, bob.Key), bob));
        Step("bob ends what has not begun", ReceiptCode.NotFriends, bob, ann, V1.FriendshipStep.End);
        Accept("bob accepts", Ok, bob, Ask(ann, bob));
        Accept("bob accepts again", ReceiptCode.AlreadyRequested, bob, Ask(ann, bob));
        Step("ann ends the friendship", Ok, ann, bob, V1.FriendshipStep.End);
        Accept("bob uses the consent again", ReceiptCode.NoRequest, bob, Ask(ann, bob));

        static V1.FriendConsent Ask((Did Did, SigningKey Key) by, (Did Did, SigningKey) to) =>
            FriendshipConsent.Sign(by.Key, by.Did, to.Did, height: 0, DateTimeOffset.UnixEpoch.AddYears(130), Traffic.ChainId)
                .ToMessage();

        void Accept(string what, ReceiptCode code, (Did, SigningKey) by, V1.FriendConsent consent) =>
            Add(what, code, by, new() { Befriend = new() { Consent = consent } });
    }

    private void Step(string what, ReceiptCode? code, (Did, SigningKey) by, (Did Did, SigningKey) to, V1.FriendshipStep step) =>
        Add(what, code, by, new() { ChangeFriendship = new() { Person = $"{to.Did}", Step = step } });

    private void Moderate()
    {
        Add("bob reports the post", Ok, bob, new() { Report = new() { Target = post, Reason = V1.ReportReason.Spam } });
        Add("bob reports nothing", ReceiptCode.TargetUnknown, bob,
            new() { Report = new() { Target = Nothing, Reason = V1.ReportReason.Spam } });
        Add("ann appeals no label", ReceiptCode.LabelUnknown, ann, Appeal());
        Add("bob labels the post", Ok, bob, Label(post));
        Add("bob labels it again", ReceiptCode.AlreadyLabeled, bob, Label(post));
        Add("bob labels ann", Ok, bob, Label(ByteString.CopyFrom(ann.Did.Identifier.Bytes)));
        Add("bob appeals for ann", ReceiptCode.NotTheAuthor, bob, Appeal());
        Add("ann appeals", Ok, ann, Appeal());
        Add("ann appeals again", ReceiptCode.AlreadyAppealed, ann, Appeal());
        Add("ann negates bob's label", ReceiptCode.LabelUnknown, ann, new() { Unlabel = new() { Target = post, Value = "spam" } });
        Add("bob negates his label", Ok, bob, new() { Unlabel = new() { Target = post, Value = "spam" } });

        static V1.TransactionBody Label(ByteString target) => new() { Label = new() { Target = target, Value = "spam", Reason = "ads" } };

        V1.TransactionBody Appeal() =>
            new() { Appeal = new() { Target = post, Labeler = $"{bob.Did}", Value = "spam", Reason = "no ads" } };
    }

    private (Did, SigningKey) Register(string name)
    {
        var key = Story.KeyOf(name);
        return (story.Register(key, key), key);
    }

    private ByteString Add(string what, ReceiptCode? code, (Did Did, SigningKey Key) by, V1.TransactionBody body) =>
        ByteString.CopyFrom(story.Add(what, code, by.Did, by.Key, body).Bytes);
}
