using Akka.Actor;
using Vivim.Actors.Messaging;
using Vivim.Actors.Parts;
using Vivim.Agents.Ai.Turns;
using Vivim.Agents.Ai.Workers;
using Vivim.Agents.Grants;
using Vivim.Chain.Queries;
using Vivim.Social.WebPush.Sources;

namespace Vivim.Agents.Wiring;

/// <summary>Builds what lets people's AI clients act within a grant (docs/spec/grants.md).</summary>
internal sealed class GrantWiring
{
    private readonly PartContext node;
    private readonly GrantRuntime grants;

    public GrantWiring(PartContext node, AgentWiring agents, IChain chain, ModelAccess models)
    {
        this.node = node;
        var settings = GrantSettings.From(node.Settings);
        var sampler = new Sampler(agents.Runtime, settings, agents.Reasoner, models);
        var outcomes = node.Own(new JobSignals(new WorkerBus(node.System, node.Clock), node.Clock));
        grants = new GrantRuntime(agents.Runtime, settings, chain, agents.SocialTools, sampler, outcomes);
    }

    public Props CreateDelegate(string name) => Props.Create(() => new DelegateActor(name, grants));

    /// <summary>Starts the upkeep, and offers what people call. The agents' region must run, because it hosts the delegates.</summary>
    public void Start()
    {
        new Duties(node).StartOnLeader("grant-upkeep", GrantUpkeep.Interval, new GrantUpkeep(grants.Agents.Store).Sweep);
        var offers = node.Offers;
        offers.Add(new GrantControl(grants));
        offers.Add<IApprovalRequests>(offers.Add(new GrantReview(grants)));
        offers.Add(new GrantAuthenticator(grants));
        offers.Add(new GrantSignIns(grants));
    }
}
