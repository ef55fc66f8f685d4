using Google.Protobuf;
using Vivim.Mls;
using Vivim.Protocol.Circles;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Social.Messaging;

/// <summary>A member who hands out valid but useless MLS objects cannot silence a circle.</summary>
[SystemTest(SystemPart.Messages)]
public sealed class HostileMemberTests(MessageNode node) : IClassFixture<MessageNode>
{
    [Fact]
    public async Task A_key_package_that_repeats_another_members_key_is_left_out()
    {
        var alice = await node.Install();
        var bob = await node.Install();
        var eve = await node.Register();
        var circle = await alice.CreateCircle(CircleKind.Invite, bob, eve);
        var identity = node.CreateIdentity(eve.Did, eve.Key);
        using var signer = new Signer(identity.SignatureSeed);
        var victim = (await FetchPackage(bob)).Leaf;
        var leaf = LeafNode.Create(victim.EncryptionKey, identity.Identity, victim.Lifetime, signer);
        var clashing = KeyPackage.Create(DhKem.GenerateKeyPair().PublicKey, leaf, [], signer);
        await eve.Node.PublishKeyPackageAsync(new()
        {
            Installation = ByteString.CopyFrom(clashing.SignatureKey),
            KeyPackage = ByteString.CopyFrom(clashing.Encode()),
        });

        await alice.Send(circle, "hello");

        Assert.Equal(["hello"], await bob.Read(circle));
        Assert.Equal(["hello"], await eve.Read(circle));
        // One for Bob, and one for the honest installation with which Eve has joined.
        Assert.Equal(2, Welcome.Decode(ListPackets(alice).Single().Welcome.Span).Secrets.Length);
    }

    [Fact]
    public async Task A_group_that_takes_no_further_commit_is_restarted()
    {
        var alice = await node.Install();
        var bob = await node.Install();
        var eve = await node.Install();
        var circle = await alice.CreateCircle(CircleKind.Invite, bob, eve);
        await alice.Sync();
        var roster = alice.Device.History.ListCircles().Single().Roster;
        var fresh = MlsGroup.Create(Convert.FromHexString(roster.Circle), node.CreateIdentity(eve.Did, eve.Key)).State;
        var worn = GroupState.StartEpoch(
            fresh.Context with { Epoch = ulong.MaxValue - 1 }, fresh.Tree, fresh.Own, CipherSuite.CreateSecret());
        var welcome = CommitBuilder.Build(worn, [await FetchPackage(alice), await FetchPackage(bob)], []).Welcome;
        var body = new EntryBody { Packet = new() { IsRestart = true, Welcome = ByteString.CopyFrom(welcome) } };
        await eve.Node.AppendEntryAsync(new() { Entry = node.Sign(eve, roster, body), Home = roster.Terms.Home });

        await alice.Send(circle, "hello");

        Assert.True(ListPackets(alice).Single().IsRestart);
        Assert.Equal(["hello"], await bob.Read(circle));
    }

    private static async Task<KeyPackage> FetchPackage(TestDevice device)
    {
        var answer = await device.Node.ListKeyPackagesAsync(new() { Persons = { $"{device.Did}" } });
        return KeyPackage.Decode(answer.Persons[0].KeyPackages[0].Span);
    }

    private static IEnumerable<CirclePacket> ListPackets(TestDevice device) => device.Node.Appended
        .Select(entry => CircleEntry.Decode(entry).Body.Packet)
        .Where(packet => packet is { Welcome.IsEmpty: false });
}
