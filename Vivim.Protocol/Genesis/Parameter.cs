using System.Globalization;
using Vivim.Protocol.Governance;

namespace Vivim.Protocol.Genesis;

/// <summary>All parameters of a chain that has tokens.</summary>
public sealed record ParameterSet(ChainParameters Chain, GovernanceParameters Governance);

/// <summary>One parameter, as proposals name it.</summary>
/// <param name="Min">The lowest value that a proposal may ask for, unless a floor raises it.</param>
/// <param name="Max">The highest value that a proposal may ask for.</param>
public sealed record Parameter(string Name, V1.ParameterUnit Unit, ulong Min, ulong Max, string Description)
{
    /// <summary>Reads its value.</summary>
    public required Func<ParameterSet, ulong> Get { get; init; }

    /// <summary>Replaces its value with one that is within its bounds.</summary>
    public required Func<ParameterSet, ulong, ParameterSet> Set { get; init; }

    /// <summary>Whether no proposal can change it.</summary>
    public bool IsFixed { get; init; }

    /// <summary>Whether it is one of <see cref="GovernanceParameters"/>. Changing those needs a supermajority.</summary>
    public bool IsOfGovernance { get; init; }

    internal Func<GovernanceParameters, ulong>? Floor { get; init; }

    /// <summary>Writes a value as people read it, such as <c>30 s</c> or <c>33.4 %</c>.</summary>
    public static string Format(V1.ParameterUnit unit, ulong value) => unit switch
    {
        V1.ParameterUnit.Milliseconds => FormatDuration(value),
        V1.ParameterUnit.Tokens => TokenAmount.Format(value),
        V1.ParameterUnit.PartsPerMillion => string.Create(CultureInfo.InvariantCulture, $"{value / 10_000m:0.####} %"),
        V1.ParameterUnit.Bytes => string.Create(CultureInfo.InvariantCulture, $"{value:N0} bytes"),
        _ => value.ToString("N0", CultureInfo.InvariantCulture),
    };

    /// <summary>Returns the lowest value under a chain's floors.</summary>
    public ulong GetMin(GovernanceParameters governance) => Math.Max(Min, Floor?.Invoke(governance) ?? 0);

    /// <summary>Returns null if a value is within the bounds, otherwise a message that names them.</summary>
    public string? Validate(ulong value, GovernanceParameters governance) => value >= GetMin(governance) && value <= Max
        ? null
        : $"{Name} must be {Format(Unit, GetMin(governance))} to {Format(Unit, Max)}, not {Format(Unit, value)}";

    private static string FormatDuration(ulong ms)
    {
        var (length, name) = ms switch
        {
            0 => (GovernanceParameters.SecondMs, "s"),
            _ when ms % GovernanceParameters.DayMs == 0 => (GovernanceParameters.DayMs, "d"),
            _ when ms % GovernanceParameters.HourMs == 0 => (GovernanceParameters.HourMs, "h"),
            _ when ms % 60_000 == 0 => (60_000UL, "min"),
            _ when ms % GovernanceParameters.SecondMs == 0 => (GovernanceParameters.SecondMs, "s"),
            _ => (1UL, "ms"),
        };
        return string.Create(CultureInfo.InvariantCulture, $"{ms / length} {name}");
    }
}
