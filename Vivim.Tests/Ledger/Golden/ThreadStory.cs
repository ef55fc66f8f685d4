using Google.Protobuf;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Ledger.Golden;

/// <summary>Makes the golden chains of the social actions of version 4, and checks each outcome on the way.</summary>
internal static class ThreadStory
{
    public static readonly PostCids Files = new PostFiles(Cid.Of(CidCodec.Raw, "text"u8), []).ToMessage();

    public static TestChain MakeThreads()
    {
        var chain = new TestChain(rulesVersion: 4);
        var ann = new Identity(chain, "ann", "ann");
        var followed = new Identity(chain, "followed", "followed");
        var mentioned = new Identity(chain, "mentioned", "mentioned");
        var stranger = new Identity(chain, "stranger", "stranger");
        Assert.Equal("OK", ann.Send("ann", new() { Follow = new() { Followee = $"{followed.Did}" } }));
        var first = Publish(ann, "ann", new() { Mentions = { $"{mentioned.Did}" }, ReplyLimit = ReplyLimit.Followed });
        var own = Publish(ann, "ann", new() { ReplyTo = first });

        Assert.Equal(["OK", "OK", "OK", "REPLIES_LIMITED"], ReplyAll(first));
        Assert.Equal("REPLIES_LIMITED", stranger.Send("stranger", Posting(new() { ReplyTo = own })));
        Assert.Equal("OK", stranger.Send("stranger", Posting(new() { Quote = first })));
        Assert.Equal("OK", ann.Send("ann", Limiting(first, ReplyLimit.Mentioned)));
        Assert.Equal(["OK", "REPLIES_LIMITED", "OK", "REPLIES_LIMITED"], ReplyAll(own));
        Assert.Equal("OK", ann.Send("ann", Limiting(first, ReplyLimit.Nobody)));
        Assert.Equal(["OK", "REPLIES_LIMITED", "REPLIES_LIMITED", "REPLIES_LIMITED"], ReplyAll(first));
        Assert.Equal("NOT_THE_AUTHOR", stranger.Send("stranger", Limiting(first, ReplyLimit.None)));
        Assert.Equal("NOT_FIRST_POST", ann.Send("ann", Limiting(own, ReplyLimit.None)));
        Assert.Equal("POST_UNKNOWN", ann.Send("ann", Limiting(ByteString.CopyFrom(new byte[Hash256.Size]), ReplyLimit.None)));
        Assert.Equal("MALFORMED", ann.Send("ann", Limiting(first, (ReplyLimit)4)));
        Assert.Equal("MALFORMED", ann.Send("ann", Posting(new() { ReplyTo = first, ReplyLimit = ReplyLimit.Nobody })));
        Assert.Equal("OK", ann.Send("ann", Limiting(first, ReplyLimit.None)));

        var rude = Publish(stranger, "stranger", new() { ReplyTo = Publish(followed, "followed", new() { ReplyTo = first }) });
        Assert.Equal("NOT_IN_OWN_THREAD", followed.Send("followed", new() { HideReply = new() { Reply = rude } }));
        Assert.Equal("NOT_IN_OWN_THREAD", ann.Send("ann", new() { HideReply = new() { Reply = own } }));
        Assert.Equal("NOT_HIDDEN", ann.Send("ann", new() { UnhideReply = new() { Reply = rude } }));
        Assert.Equal("OK", ann.Send("ann", new() { HideReply = new() { Reply = rude } }));
        Assert.Equal("ALREADY_HIDDEN", ann.Send("ann", new() { HideReply = new() { Reply = rude } }));
        Assert.Equal("NOT_IN_OWN_THREAD", stranger.Send("stranger", new() { UnhideReply = new() { Reply = rude } }));
        Assert.Equal("OK", ann.Send("ann", new() { UnhideReply = new() { Reply = rude } }));
        return chain;

        string[] ReplyAll(ByteString parent) =>
        [
            ann.Send("ann", Posting(new() { ReplyTo = parent })),
            followed.Send("followed", Posting(new() { ReplyTo = parent })),
            mentioned.Send("mentioned", Posting(new() { ReplyTo = parent })),
            stranger.Send("stranger", Posting(new() { ReplyTo = parent })),
        ];
    }

    public static TestChain MakeDeletion()
    {
        var chain = new TestChain(rulesVersion: 4);
        var ann = new Identity(chain, "ann", "code", "ann");
        var bob = new Identity(chain, "bob", "bob");
        var post = Publish(ann, "ann", new());
        var follow = new TransactionBody { Follow = new() { Followee = $"{bob.Did}" } };
        Assert.Equal("OK", ann.Send("ann", ann.Adding("phone")));
        Assert.Equal("OK", bob.Send("bob", Befriending(ann.Did, FriendshipStep.Request)));
        Assert.Equal("SIGNER_NOT_AUTHORIZED", ann.Send("phone", Deleting()));

        var receipts = chain.Commit(ann.Sign("ann", Deleting()), ann.Sign("ann", ann.Adding("late"), ahead: 1)).Receipts;
        Assert.Equal(["OK", "KEYS_CHANGED"], receipts.Select(receipt => receipt.CodeName));
        Assert.Null(chain.Ledger.State.Get(StateKey.Devices(ann.Did)));
        Assert.Equal("ACCOUNT_DELETED", ann.Send("ann", follow.Clone()));
        Assert.Equal("ACCOUNT_DELETED", ann.Send("phone", follow.Clone()));
        Assert.Equal("ACCOUNT_DELETED", ann.Send(ann.Operate("ann", 0, "left behind", "left behind")));
        Assert.Equal("PERSON_DELETED", bob.Send("bob", new() { Follow = new() { Followee = $"{ann.Did}" } }));
        Assert.Equal("PERSON_DELETED", bob.Send("bob", Posting(new() { ReplyTo = post })));
        Assert.Equal("PERSON_DELETED", bob.Send("bob", Posting(new() { Quote = post })));
        Assert.Equal("PERSON_DELETED", bob.Send("bob", new() { React = new() { Post = post, Emoji = "👍" } }));
        Assert.Equal("OK", bob.Send("bob", Befriending(ann.Did, FriendshipStep.End)));
        Assert.Equal("PERSON_DELETED", bob.Send("bob", Befriending(ann.Did, FriendshipStep.Request)));

        chain.NextTimeMs = FindDeletion()!.OpenUntilMs;
        Assert.Equal("OK", ann.Send(ann.Operate("code", 0, "ann 2", "code", "ann 2")));
        Assert.Null(FindDeletion());
        Assert.Equal("OK", ann.Send("ann 2", follow.Clone()));

        // A thief displaces the code, and deletes the account.
        Assert.Equal("OK", ann.Send(ann.Operate("ann 2", 1, "thief", "thief")));
        Assert.Equal("OK", ann.Send("thief", Deleting()));
        Assert.Equal("OK", ann.Send(ann.Operate("code", 1, "ann 3", "code", "ann 3")));

        Assert.Equal("OK", ann.Send("ann 3", Deleting()));
        chain.NextTimeMs = FindDeletion()!.OpenUntilMs + 1;
        // The first fails in its block. After that block, no other can include one.
        Assert.Equal("UNDO_TOO_LATE", ann.Send(ann.Operate("code", 3, "ann 4", "code", "ann 4")));
        Assert.Equal("UNDO_TOO_LATE", ann.Send(ann.Operate("code", 3, "ann 4", "code", "ann 4")));
        Assert.NotNull(FindDeletion());
        return chain;

        DeletionRecord? FindDeletion() => DeletionRecord.FromState(chain.Ledger.State.Get(SocialKey.Deletion(ann.Did)));
    }

    public static TransactionBody Posting(Post post) => new() { Post = new Post(post) { Files = Files } };

    public static TransactionBody Deleting() => new() { DeleteAccount = new() };

    private static TransactionBody Limiting(ByteString post, ReplyLimit limit) =>
        new() { LimitReplies = new() { Post = post, Limit = limit } };

    private static TransactionBody Befriending(Did person, FriendshipStep step) =>
        new() { ChangeFriendship = new() { Person = $"{person}", Step = step } };

    public static ByteString Publish(Identity author, string signer, Post post)
    {
        var envelope = author.Sign(signer, Posting(post));
        Assert.Equal("OK", author.Send(envelope));
        return ByteString.CopyFrom(envelope.IdOn(TestChain.ChainId).Bytes);
    }
}
