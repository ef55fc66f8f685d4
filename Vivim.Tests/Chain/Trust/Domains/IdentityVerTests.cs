using Vivim.Chain.Trust.Domains;
using Vivim.Cli.Keys;
using Vivim.Client;
using Vivim.Tests.Agents;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Chain.Trust.Domains;

[SystemTest(SystemPart.Node)]
public sealed class IdentityVerTests : IDisposable
{
    private const string Name = "_vivim.alice.example";

    private readonly TemporaryFolder folder = new();
    private readonly Dnsmasq first = new();
    private readonly Dnsmasq second = new();

    public void Dispose()
    {
        first.Dispose();
        second.Dispose();
        folder.Dispose();
    }

    [Fact]
    public async Task A_domain_is_verified_once_all_resolvers_agree_works_as_a_name_and_lapses_without_its_record()
    {
        Need.Program(Dnsmasq.Program);
        await using var node = await CommunityNode.StartAsync(
            folder,
            ("genesis.validators", "4"),
            ("domains.resolvers", $"{first.Address}, {second.Address}"),
            ("domains.recheck-interval", "200ms"),
            ("domains.timeout", "500ms"));
        var alice = await node.RegisterAsync();
        var record = $"{Name},did={alice.Did}";
        await first.ServeAsync(record);
        await alice.ClaimDomainAsync("alice.example");

        await AwaitAsync(V1.DomainStatus.Pending, "did not answer within 0.5 s");
        await second.ServeAsync();
        await AwaitAsync(V1.DomainStatus.Pending, "the resolvers contradict each other");
        await second.ServeAsync($"{Name},v=spf1 -all", $"{Name},did=,{alice.Did}");
        await AwaitAsync(V1.DomainStatus.Verified, "");

        var people = new People(new KeyStore(folder.PathOf("keys")));
        Assert.Equal(new FoundPerson(alice.Did), await people.FindAsync("Alice.Example", node.Client, default));
        Assert.Equal(400, (await node.Client.GetScoreAsync(alice.Did)).DomainBase);

        await first.ServeAsync();
        await second.ServeAsync();
        await AwaitAsync(V1.DomainStatus.Lapsed, "has no TXT record");
        var refusal = await Assert.ThrowsAsync<VivimException>(() => node.Client.ResolveDomainAsync("alice.example"));
        Assert.Equal("DOMAIN_NOT_VERIFIED", refusal.Reason);

        Task AwaitAsync(V1.DomainStatus status, string finding) => Eventually.ValueAsync(
            () => node.Client.GetClaimsAsync(alice.Did),
            claims => claims.Domain.Status == status && claims.Domain.Finding.Contains(finding),
            claims => $"{claims}");
    }

    [Fact]
    public async Task A_large_answer_arrives_whole_and_a_refusal_is_no_missing_record()
    {
        Need.Program(Dnsmasq.Program);
        await first.ServeAsync([.. Enumerable.Range(0, 40).Select(i => $"{Name},{i}{new string('x', 200)}")]);
        var resolver = new TxtResolver(first.Address, TimeSpan.FromSeconds(10));

        Assert.Equal(40, (await resolver.Query(Name, default)).Texts.Count);
        Assert.Equal("answered with an error (Refused)", (await resolver.Query("_vivim.alice.test", default)).Failure);
    }
}
