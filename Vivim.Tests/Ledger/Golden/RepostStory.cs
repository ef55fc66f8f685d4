using Google.Protobuf;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.State;
using Vivim.Protocol.V1;
using static Vivim.Tests.Ledger.Golden.ThreadStory;

namespace Vivim.Tests.Ledger.Golden;

/// <summary>Makes the golden chains of version 5's reposts, edits of mentions and public blocks, and checks each outcome.</summary>
internal static class RepostStory
{
    private static readonly PostCids Files = new PostFiles(Cid.Of(CidCodec.Raw, "edited"u8), []).ToMessage();

    public static TestChain MakeReposts()
    {
        var chain = new TestChain(rulesVersion: 5);
        var ann = new Identity(chain, "ann", "ann");
        var bob = new Identity(chain, "bob", "bob");
        var cy = new Identity(chain, "cy", "cy");
        var post = Publish(ann, "ann", new() { Mentions = { $"{bob.Did}" } });
        var envelope = bob.Sign("bob", Reposting(post));
        var repost = ByteString.CopyFrom(envelope.IdOn(TestChain.ChainId).Bytes);

        Assert.Equal("OK", bob.Send(envelope));
        Assert.Equal("ALREADY_REPOSTED", bob.Send("bob", Reposting(post)));
        Assert.Equal("ALREADY_REPOSTED", bob.Send("bob", Reposting(repost)));
        Assert.Equal("POST_UNKNOWN", bob.Send("bob", Reposting(ByteString.CopyFrom(new byte[Hash256.Size]))));
        Assert.Equal("POST_IS_REPOST", bob.Send("bob", Editing(repost)));
        Assert.Equal("POST_IS_REPOST", bob.Send("bob", new() { LimitReplies = new() { Post = repost, Limit = ReplyLimit.Nobody } }));
        Assert.Equal("MALFORMED", bob.Send("bob", new() { Post = new() { Files = PostFiles.None.ToMessage(), Quote = post } }));

        var reply = Find(chain, Publish(cy, "cy", new() { ReplyTo = repost, Quote = repost }));
        var original = new PostLink(new Hash256(post.Span), ann.Did);
        Assert.Equal([original, original], [reply.ReplyTo, reply.Quote]);
        Assert.Equal("OK", cy.Send("cy", Reacting(repost)));
        Assert.Equal("ALREADY_REACTED", cy.Send("cy", Reacting(post)));
        Assert.Equal("OK", cy.Send("cy", new() { Unreact = new() { Post = repost } }));
        Assert.Equal("OK", bob.Send("bob", new() { DeletePost = new() { Post = repost } }));
        Assert.Equal("OK", bob.Send("bob", Reposting(post)));

        Assert.Equal("OK", ann.Send("ann", Editing(post)));
        Assert.Equal([bob.Did], Find(chain, post).Mentions);
        Assert.Equal("OK", ann.Send("ann", Editing(post, new() { Persons = { $"{cy.Did}" } })));
        Assert.Equal([cy.Did], Find(chain, post).Mentions);
        Assert.Equal("OK", ann.Send("ann", Editing(post, new())));
        Assert.Empty(Find(chain, post).Mentions);

        Assert.Equal("OK", ann.Send("ann", new() { DeletePost = new() { Post = post } }));
        Assert.Equal("POST_DELETED", cy.Send("cy", Reposting(repost)));
        return chain;
    }

    public static TestChain MakeBlocks()
    {
        var chain = new TestChain(rulesVersion: 5);
        var ann = new Identity(chain, "ann", "ann");
        var bob = new Identity(chain, "bob", "bob");
        var eve = new Identity(chain, "eve", "eve");
        var post = Publish(ann, "ann", new());
        var bobsReply = Publish(bob, "bob", new() { ReplyTo = post });
        var annsReply = Publish(ann, "ann", new() { ReplyTo = Publish(bob, "bob", new()) });
        var evesPost = Publish(eve, "eve", new());
        var mention = Publish(eve, "eve", new() { Mentions = { $"{ann.Did}" } });
        var quote = Publish(eve, "eve", new() { Quote = post });
        var block = new TransactionBody { BlockPerson = new() { Person = $"{eve.Did}" } };
        var unblock = new TransactionBody { UnblockPerson = new() { Person = $"{eve.Did}" } };
        TransactionBody[] approaches =
        [
            new() { Follow = new() { Followee = $"{ann.Did}" } },
            Posting(new() { ReplyTo = post }),
            Posting(new() { ReplyTo = bobsReply }),
            Posting(new() { ReplyTo = annsReply }),
            Posting(new() { Quote = post }),
            Posting(new() { Mentions = { $"{ann.Did}" } }),
            Editing(evesPost, new() { Persons = { $"{ann.Did}" } }),
            Editing(quote),
            Reposting(post),
            Reacting(post),
        ];
        Assert.Equal("OK", eve.Send("eve", approaches[0].Clone()));

        Assert.Equal("NOT_BLOCKED", ann.Send("ann", unblock.Clone()));
        Assert.Equal("PERSON_UNKNOWN", eve.Send("eve", block.Clone()));
        Assert.Equal("OK", ann.Send("ann", block.Clone()));
        Assert.Equal("ALREADY_BLOCKED", ann.Send("ann", block.Clone()));
        Assert.Null(chain.Ledger.State.Get(StateKey.Edge(eve.Did, ann.Did)));
        Assert.Equal(0u, AccountRecord.FromState(chain.Ledger.State.Get(StateKey.Account(ann.Did))).Followers);
        Assert.All(approaches, approach => Assert.Equal("BLOCKED", eve.Send("eve", approach.Clone())));
        Assert.Equal("OK", eve.Send("eve", Editing(mention, new() { Persons = { $"{ann.Did}", $"{bob.Did}" } })));

        Assert.Equal("OK", ann.Send("ann", unblock.Clone()));
        Assert.All(approaches, approach => Assert.Equal("OK", eve.Send("eve", approach.Clone())));
        return chain;
    }

    private static PostRecord Find(TestChain chain, ByteString id) =>
        PostRecord.FromBytes(chain.Ledger.State.Get(SocialKey.Post(new Hash256(id.Span))));

    private static TransactionBody Reposting(ByteString post) => new() { Repost = new() { Post = post } };

    private static TransactionBody Reacting(ByteString post) => new() { React = new() { Post = post, Emoji = "👍" } };

    private static TransactionBody Editing(ByteString post, MentionList? mentions = null) =>
        new() { EditPost = new() { Post = post, Files = Files, Mentions = mentions } };
}
