using System.Globalization;
using Vivim.Actors.Settings;
using Vivim.Chain.Networks;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Mining;

namespace Vivim.Chain.Hosting;

/// <summary>Reads the settings of a new genesis that must fit its other settings.</summary>
internal static class GenesisOverrides
{
    private const string TokensKey = "genesis.tokens";
    private const string EngineKey = "genesis.engine";
    private const string PowerKey = "genesis.voting-power";
    private const string ParametersKey = "genesis.parameters";

    /// <exception cref="SettingsException">A value is invalid.</exception>
    public static GenesisSettings Apply(GenesisSettings settings, SettingsReader reader)
    {
        var power = reader.OneOf(PowerKey, "authority", "stake", "reputation");
        reader.RequireTogether(
            PowerKey, TokensKey, power == "authority" || settings.Governance is not null, $"{power} needs tokens");
        var work = ReadWork(reader);
        reader.RequireTogether(
            EngineKey, TokensKey, work is null || settings.Governance is not null, "miners are paid in tokens");
        reader.RequireTogether(
            EngineKey, PowerKey, work is null || power != "reputation", "the validators of a mined chain vote by their stake");
        var assignments = reader.List(ParametersKey);
        var changed = assignments.Aggregate(settings, (before, assignment) => Assign(before, assignment, reader)) with
        {
            VotingPower = GenesisFile.FindVotingPower(work is null ? power : "stake") ?? GenesisFile.ProofOfAuthority,
            Work = work,
        };
        return assignments.Count > 0 && changed.Validate() is { } problem
            ? throw reader.Wrong(ParametersKey, reader.Text(ParametersKey), $"values that fit: {problem}")
            : changed;
    }

    private static WorkSettings? ReadWork(SettingsReader reader)
    {
        var work = new WorkSettings(
            (uint)reader.Number("genesis.finality-depth", 1, WorkParameters.MaxFinalityDepth),
            (ulong)reader.Number("genesis.subsidy", 0, (long)WorkParameters.MaxSubsidy),
            Math.Max(1, reader.Number("mining.duty-percent", 0, 100)) / 100.0);
        return reader.OneOf(EngineKey, GenesisFile.BftEngine, GenesisFile.WorkEngine) == GenesisFile.WorkEngine ? work : null;
    }

    private static GenesisSettings Assign(GenesisSettings settings, string assignment, SettingsReader reader)
    {
        if (assignment.Split('=', StringSplitOptions.TrimEntries) is not [var name, var text]
            || ParameterRegistry.Find(name) is not { } parameter
            || !ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value)
            || (!parameter.IsOfGovernance && value > uint.MaxValue))
        {
            throw reader.Wrong(ParametersKey, assignment, "NAME=NUMBER, with a name that `vivim gov params` lists");
        }

        reader.RequireTogether(
            ParametersKey, TokensKey, !parameter.IsOfGovernance
                || settings.Governance is not null, $"{name} needs tokens");
        var set = parameter.Set(new ParameterSet(settings.Parameters, settings.Governance ?? new()), value);
        return settings with { Parameters = set.Chain, Governance = settings.Governance is null ? null : set.Governance };
    }
}
