using Vivim.Cli.Output;
using Vivim.Ledger.Execution;
using Vivim.Ledger.Execution.Elections;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Governance;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands;

/// <summary>Tells people where voting power may go to a key that does not sign, and where the chain has held it back.</summary>
internal static class PowerWarnings
{
    private const uint CappingRules = 4;

    /// <summary>Warns if the chain's elections do not ask who signs. On a mined chain nobody needs to.</summary>
    public static async Task WarnOfElectionsAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var status = await context.Client.GetStatusAsync(cancellationToken);
        if (status.RulesVersion >= CappingRules || status.Mining is not null) return;
        context.Terminal.WarnOfEffect(
            $"under rules-version {status.RulesVersion}, the chain stops if an election gives a third of the power to keys "
            + $"whose nodes do not run. {ExplainActivation(status)}");
    }

    /// <summary>Warns if an authorities' change gives a key a third of the power, which it has not had before.</summary>
    public static async Task WarnOfChangeAsync(
        CommandContext context, V1.ListValidatorsResponse listed, string key, ulong power, CancellationToken cancellationToken)
    {
        var before = listed.Validators.FirstOrDefault(entry => entry.Validator == key)?.NextPower ?? 0;
        var others = listed.Validators.Aggregate(UInt128.Zero, (sum, entry) => sum + entry.NextPower) - before;
        if (2 * (UInt128)power < others || 2 * (UInt128)before >= others) return;

        var status = await context.Client.GetStatusAsync(cancellationToken);
        if (status.Mining is not null) return;
        var holder = before == 0 ? $"{key}, which signs no blocks yet," : key;
        var warning = $"this gives {holder} a third of the power or more ({power} of {others + power}). ";
        context.Terminal.WarnOfEffect(status.RulesVersion >= CappingRules
            ? $"{warning}Under authority, the chain then stands whenever that key's node does not run"
            : $"{warning}The chain then stands whenever that key's node does not run. {ExplainActivation(status)}");
    }

    /// <summary>Shows what a genesis under stake bonds, and says so if a small holding would outweigh that.</summary>
    public static void ShowFirstStakes(Page page, GenesisFile genesis, TokenAllocation tokens)
    {
        if (genesis.VotingPower != GenesisFile.ProofOfStake || genesis.RulesVersion > ExecutionRules.Newest) return;
        var bonded = (UInt128)GenesisPolicy.GetStakePerPower(genesis, tokens) * genesis.ValidatorSet.TotalPower;
        page.Line($"  of that, it bonds {TokenAmount.Format(bonded)} for the validators");
        if (genesis.Work is not null || 20 * bonded >= tokens.Supply) return;
        page.Line($"  that is under 5% of the supply, so a small holder can outvote them: give the treasury a fifth of it");
    }

    public static void ShowCap(Page page, string validator) =>
        page.Line($"The power of {validator} is capped: it had not signed lately. An election lifts that once it signs.");

    private static string ExplainActivation(V1.GetStatusResponse status)
    {
        var benefit = $"From rules-version {CappingRules} on, stake and reputation cap such keys";
        return status.NextRulesHeight > 0
            ? $"{benefit}; version {status.RulesVersion + 1} begins at height {status.NextRulesHeight}"
            : $"{benefit}; to activate the next version, each validator runs: "
                + $"vivim validators activate-rules {status.RulesVersion + 1} --height N";
    }
}
