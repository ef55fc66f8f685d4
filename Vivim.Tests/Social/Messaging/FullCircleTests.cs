using Vivim.Client;
using Vivim.Protocol.Circles;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Social.Messaging;

[SoakTest(SoakPart.Nodes)]
public sealed class FullCircleTests(MessageNode node) : IClassFixture<MessageNode>
{
    [Fact]
    public async Task Everybody_in_a_circle_of_256_reads_it_and_nobody_else_gets_in()
    {
        List<TestDevice> people = [];
        while (people.Count <= CircleFields.MaxPersons)
        {
            people.AddRange(await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => node.Register())));
        }

        var members = people[..CircleFields.MaxPersons];
        var circle = await members[0].CreateCircle(CircleKind.Public, [.. members[1..]]);
        var refused = await Assert.ThrowsAsync<VivimException>(() => people[^1].Change(circle, RosterAction.Join));
        Assert.Equal("CIRCLE_FULL", refused.Reason);

        await members[0].Send(circle, "first");
        await members[0].Change(circle, RosterAction.Remove, members[1]);
        await members[^1].Send(circle, "second");

        Assert.Equal(["first"], await members[1].Read(circle));
        foreach (var member in members[2..]) Assert.Equal(["first", "second"], await member.Read(circle));
    }
}
