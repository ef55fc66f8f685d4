using Vivim.Actors.Workers;
using Vivim.Agents.Health;
using Vivim.Extensions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Health;

/// <summary>The worker is of a type that no node has, so only its declaration can explain the remedies.</summary>
public sealed class SignCoreTests
{
    [Theory]
    [InlineData(true, "", V1.AgentPermission.Alone, """retune_worker {"worker":"mill-0","setting":"max-cpu-percent","value":60""")]
    [InlineData(false, "", V1.AgentPermission.Alone, """run_job {"worker":"mill-0","job":"grind","figure":"mill-0/sacks"}""")]
    [InlineData(false, "", V1.AgentPermission.WithApproval, null)]
    [InlineData(true, "the operator", V1.AgentPermission.Alone, null)]
    public void A_sign_above_its_limit_gets_the_remedy_that_the_worker_declares(
        bool isHeldBack, string fixedBy, V1.AgentPermission permission, string? expected)
    {
        var controls = new V1.WorkerControls
        {
            Signs = { new V1.WorkerSign { Name = "sacks", Value = 11, Limit = 10 } },
            Jobs = { new V1.WorkerJob { Name = "grind", Lowers = "sacks", Permission = permission } },
            Tunables = { new V1.WorkerTunable { Name = "max-cpu-percent", Value = 20, Most = 60, FixedBy = fixedBy } },
            HeldBack = isHeldBack,
        };

        var issue = HealthCore.Diagnose(new("mill-0", WorkerState.Running, HealthStatus.Healthy, "", 0) { Controls = controls })!;

        Assert.StartsWith(fixedBy, issue.Advice);
        if (expected is null)
        {
            Assert.Null(Remedy.Find(issue));
            return;
        }

        var call = HealthTasks.Propose(HealthTasks.CreateRepair(issue)).Call!;
        Assert.StartsWith(expected, $"{call.Tool} {call.Arguments}");
    }

    [Fact]
    public void Being_held_back_is_no_problem_while_the_signs_are_within_their_limits()
    {
        var controls = new V1.WorkerControls { Signs = { new V1.WorkerSign { Value = 10, Limit = 10 } }, HeldBack = true };

        Assert.Null(HealthCore.Diagnose(new("mill-0", WorkerState.Running, HealthStatus.Healthy, "", 0) { Controls = controls }));
    }

    [Theory]
    [InlineData("from 203.0.113.9:443 and [2001:db8::7]", "from [hidden]:443 and [[hidden]]")]
    [InlineData("did:vivim:abc123 at 12:30:59, height 7", "[hidden] at 12:30:59, height 7")]
    public void A_models_provider_gets_no_address_and_no_person(string text, string masked) =>
        Assert.Equal(masked, InvestigationTools.Mask(text));
}
