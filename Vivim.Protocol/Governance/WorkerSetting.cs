using Vivim.Protocol.Encoding;

namespace Vivim.Protocol.Governance;

/// <summary>A limit that a proposal gives a type's workers, named as in a node's settings.</summary>
public sealed record WorkerSetting(string Name, ulong Value)
{
    private const ulong DayMs = 86_400_000;

    /// <summary>The bounds are rules of the chain. They lie within what a node's own settings allow.</summary>
    private static readonly Bounds[] Known =
    [
        new("priority", V1.ParameterUnit.Count, 1, 10),
        new("max-memory-bytes", V1.ParameterUnit.Bytes, 64 << 10, 1 << 30),
        new("max-cpu-percent", V1.ParameterUnit.Count, 1, 100),
        new("timeout", V1.ParameterUnit.Milliseconds, 1_000, DayMs),
        new("retry.attempts", V1.ParameterUnit.Count, 1, 100),
        new("retry.first-pause", V1.ParameterUnit.Milliseconds, 100, DayMs),
        new("retry.longest-pause", V1.ParameterUnit.Milliseconds, 100, DayMs),
        new("retry.jitter-percent", V1.ParameterUnit.Count, 0, 100),
    ];

    /// <summary>Returns the unit of a setting's value.</summary>
    /// <exception cref="MalformedException">There is no such setting.</exception>
    public static V1.ParameterUnit GetUnit(string name) => Require(name).Unit;

    /// <exception cref="MalformedException">A setting is unknown, repeated or out of bounds.</exception>
    internal static List<WorkerSetting> ReadAll(IEnumerable<V1.WorkerSettingEntry> messages)
    {
        List<WorkerSetting> settings = [];
        foreach (var message in messages)
        {
            var (name, unit, least, most) = Require(message.Name);
            if (settings.Exists(setting => setting.Name == name)) throw new MalformedException($"{name} is set twice");
            if (message.Value < least || message.Value > most)
            {
                var suffix = unit == V1.ParameterUnit.Milliseconds ? " ms" : "";
                throw new MalformedException($"{name} is {least} to {most}{suffix}, not {message.Value}");
            }

            settings.Add(new WorkerSetting(name, message.Value));
        }

        return settings;
    }

    private static Bounds Require(string name) => Array.Find(Known, known => known.Name == name)
        ?? throw new MalformedException($"a worker's settings are {string.Join(", ", Known.Select(known => known.Name))}");

    private sealed record Bounds(string Name, V1.ParameterUnit Unit, ulong Least, ulong Most);
}
