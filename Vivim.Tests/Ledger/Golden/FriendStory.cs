using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions.Actions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Ledger.Golden;

/// <summary>Makes the golden chain of version 5's friendships and device names, and checks each outcome on the way.</summary>
internal static class FriendStory
{
    public static TestChain Make()
    {
        var chain = new TestChain(rulesVersion: 4);
        var ann = new Identity(chain, "ann", "ann");
        var bob = new Identity(chain, "bob", "bob");
        var cy = new Identity(chain, "cy", "cy");
        Upgrade(chain, ann, bob, cy);

        Assert.Equal("NO_REQUEST", bob.Send("bob", Accepting(Ask("ann", ann, cy))));
        Assert.Equal("NO_REQUEST", bob.Send("bob", Accepting(Ask("cy", ann, bob))));
        Assert.Equal("NO_REQUEST", bob.Send("bob", Accepting(Ask("ann", ann, bob, chainId: "another"))));
        Assert.Equal("NO_REQUEST", bob.Send("bob", Accepting(Ask("ann", ann, bob) with { Height = 0 })));
        Assert.Equal("NO_REQUEST", bob.Send("bob", Accepting(Ask("ann", ann, bob, ahead: 1))));
        Assert.Equal("PERSON_UNKNOWN", bob.Send("bob", Accepting(Ask("bob", bob, bob))));

        var used = Ask("ann", ann, bob);
        var crossing = Ask("bob", bob, ann);
        Assert.Equal("OK", bob.Send("bob", Accepting(used)));
        Assert.Equal("ALREADY_REQUESTED", bob.Send("bob", Accepting(used)));
        Assert.Equal("OK", ann.Send("ann", Stepping(bob.Did, V1.FriendshipStep.End)));
        Assert.Equal("NO_REQUEST", bob.Send("bob", Accepting(used)));
        Assert.Equal("NO_REQUEST", ann.Send("ann", Accepting(crossing)));

        var expiring = Ask("ann", ann, bob);
        chain.NextTimeMs = expiring.ExpiresMs + 1;
        Assert.Equal("NO_REQUEST", bob.Send("bob", Accepting(expiring)));

        Assert.Equal("MALFORMED", ann.Send("ann", ann.Adding("therapy-app")));
        Assert.Equal("OK", ann.Send("ann", Adding(ann, "script", V1.DevicePermission.Follow)));
        Assert.Equal("OK", ann.Send("ann", Adding(ann, "phone", V1.DevicePermission.Friend)));
        Assert.Equal("NO_REQUEST", bob.Send("bob", Accepting(Ask("script", ann, bob))));
        Assert.Equal("OK", bob.Send("bob", Accepting(Ask("phone", ann, bob))));

        var revoked = Ask("phone", ann, cy);
        Assert.Equal("OK", ann.Send("ann", new() { RemoveDevice = new() { Key = Identity.TextOf("phone") } }));
        Assert.Equal("NO_REQUEST", cy.Send("cy", Accepting(revoked)));
        var orphaned = Ask("ann", ann, cy);
        Assert.Equal("OK", ann.Send("ann", ThreadStory.Deleting()));
        Assert.Equal("PERSON_DELETED", cy.Send("cy", Accepting(orphaned)));
        return chain;

        FriendshipConsent Ask(string key, Identity by, Identity to, string chainId = TestChain.ChainId, ulong ahead = 0) =>
            FriendshipConsent.Sign(
                Person.KeyOf(key), by.Did, to.Did, chain.NextHeight - 1 + ahead, DateTimeOffset.FromUnixTimeMilliseconds(chain.NextTimeMs), chainId);
    }

    /// <summary>Activates version 5 while two public requests are open, and answers them.</summary>
    private static void Upgrade(TestChain chain, Identity ann, Identity bob, Identity cy)
    {
        Assert.Equal("OK", ann.Send("ann", Stepping(cy.Did, V1.FriendshipStep.Request)));
        Assert.Equal("OK", bob.Send("bob", Stepping(cy.Did, V1.FriendshipStep.Request)));
        Assert.Equal("UNKNOWN_ACTION", cy.Send("cy", new() { Befriend = new() { Person = $"{bob.Did}" } }));
        var activation = new V1.TransactionBody
        {
            ChainId = TestChain.ChainId,
            Sender = $"{Did.OfKey(TestChain.Validator.PublicKey)}",
            ExpiryHeight = chain.NextHeight,
            ActivateRules = new() { Version = 5, Height = chain.NextHeight + 2 },
        };
        Assert.Equal("OK", ann.Send(Vivim.Protocol.Transactions.TransactionEnvelope.Sign(activation, TestChain.Validator)));
        chain.Commit();

        Assert.Equal("MALFORMED", ann.Send("ann", Stepping(bob.Did, V1.FriendshipStep.Request)));
        Assert.Equal("MALFORMED", cy.Send("cy", Stepping(bob.Did, V1.FriendshipStep.Accept)));
        Assert.Equal("MALFORMED", cy.Send("cy", Stepping(ann.Did, V1.FriendshipStep.Decline)));
        Assert.Equal("NO_REQUEST", bob.Send("bob", new() { Befriend = new() { Person = $"{cy.Did}" } }));
        Assert.Equal("OK", cy.Send("cy", new() { Befriend = new() { Person = $"{bob.Did}" } }));
        Assert.Equal("OK", cy.Send("cy", Stepping(ann.Did, V1.FriendshipStep.End)));
        Assert.Equal("NO_REQUEST", cy.Send("cy", new() { Befriend = new() { Person = $"{ann.Did}" } }));
    }

    private static V1.TransactionBody Adding(Identity owner, string key, V1.DevicePermission permission)
    {
        var body = owner.Adding(key);
        body.AddDevice.Device.Name = "device";
        body.AddDevice.Device.Permissions[0] = permission;
        return body;
    }

    private static V1.TransactionBody Accepting(FriendshipConsent consent) => new() { Befriend = new() { Consent = consent.ToMessage() } };

    private static V1.TransactionBody Stepping(Did person, V1.FriendshipStep step) =>
        new() { ChangeFriendship = new() { Person = $"{person}", Step = step } };
}
