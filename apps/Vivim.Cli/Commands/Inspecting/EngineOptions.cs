using System.CommandLine;
using Vivim.Cli.Output;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Mining;
using Vivim.Storage.Networks;

namespace Vivim.Cli.Commands.Inspecting;

/// <summary>The options of <c>vivim genesis init</c> that make a chain a mined one.</summary>
internal sealed class EngineOptions
{
    /// <summary>The share of one core that a node mines with by default.</summary>
    private const double DefaultDuty = 0.1;

    private readonly Option<string> engine = new Option<string>("--engine")
    {
        Description =
            "bft: validators vote on each block. work: nodes mine, and the validators vote on proposals by their stake",
        HelpName = "ENGINE",
        DefaultValueFactory = _ => GenesisFile.BftEngine,
    }.AcceptOnlyFromAmong(GenesisFile.BftEngine, GenesisFile.WorkEngine);

    private readonly Option<uint?> depth = new("--finality-depth")
    {
        Description =
            $"With --engine work: the blocks on top of a block that make it final, 1 to {WorkParameters.MaxFinalityDepth}",
        HelpName = "N",
    };

    private readonly Option<uint?> miners = new("--miners")
    {
        Description = "With --engine work: the first target suits this many nodes like this machine. One by default",
        HelpName = "N",
    };

    public Command AddTo(Command command)
    {
        command.Options.Add(engine);
        command.Options.Add(depth);
        command.Options.Add(miners);
        return command;
    }

    /// <exception cref="CommandFailedException">The options do not fit each other or the draft.</exception>
    public GenesisDraft Apply(GenesisDraft draft, ParseResult arguments)
    {
        if (arguments.GetValue(engine) != GenesisFile.WorkEngine)
        {
            return (arguments.GetValue(depth) ?? arguments.GetValue(miners)) is null
                ? draft
                : throw Wrong("--finality-depth and --miners need --engine work");
        }

        if (draft.VotingPower == GenesisFile.Reputation) throw Wrong("the validators of a mined chain vote by their stake");
        var duty = DefaultDuty * Math.Max(1, arguments.GetValue(miners) ?? 1);
        var work = HashRate.Calibrate(draft.Parameters.BlockIntervalMs, duty, TimeProvider.System);
        work = work with { FinalityDepth = arguments.GetValue(depth) ?? work.FinalityDepth };
        return work.Validate() is { } problem
            ? throw Wrong(problem)
            : draft with { Engine = GenesisFile.WorkEngine, VotingPower = GenesisFile.ProofOfStake, Work = work };
    }

    private static CommandFailedException Wrong(string message) => new("BAD_PARAMETER", message);
}
