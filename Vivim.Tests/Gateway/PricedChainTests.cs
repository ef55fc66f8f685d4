using Vivim.Client;
using Vivim.Ledger.Execution;
using Vivim.Protocol.Keys;

namespace Vivim.Tests.Gateway;

/// <summary>The client library at a node whose chain asks a price for registrations.</summary>
[SoakTest(SoakPart.Nodes)]
public sealed class PricedChainTests
{
    [Fact]
    public async Task People_register_by_work_at_a_rising_price_and_an_invited_one_without()
    {
        using var folder = new TemporaryFolder();
        (string, string)[] priced =
            [("genesis.registration-work-bits", "4"), ("genesis.max-registrations", "64"), ("genesis.block-interval", "250ms")];
        await using var gateway = await InnerGateway.StartAsync(folder.PathOf("data"), [], priced);
        using var client = VivimClient.Connect(gateway.Grpc);
        using var validator = SigningKey.ReadFrom(folder.PathOf("data/keys/validator.key"));
        var people = Enumerable.Range(0, 6).Select(i => client.As(Person.KeyOf($"person {i}"))).ToList();

        var free = new Person("free").Register(chainId: (await client.GetStatusAsync()).ChainId);
        Assert.Equal("REGISTRATION_UNPAID", (await Assert.ThrowsAsync<VivimException>(() => client.SubmitAsync(free))).Reason);
        await Task.WhenAll(people[..5].Select(person => person.RegisterAsync()));
        await client.As(validator).InviteAsync(people[5].KeyDid, asValidator: true);
        await people[5].RegisterAsync();

        var status = await client.GetStatusAsync();
        Assert.Equal((ExecutionRules.Newest, 4U + (5 / 2)), (status.RulesVersion, status.WorkBits));
    }
}
