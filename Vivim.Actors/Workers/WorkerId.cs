namespace Vivim.Actors.Workers;

/// <summary>The name of a worker in its cluster. Messages and shards carry its text, <c>type-partition</c>.</summary>
/// <param name="Partition">A number, or the name of the node that the worker is bound to.</param>
public readonly record struct WorkerId(string Type, string Partition)
{
    public WorkerId(string type, int partition)
        : this(type, $"{partition}")
    {
    }

    /// <summary>The partition as a number, or null if it is not a number in canonical form.</summary>
    public int? Number => int.TryParse(Partition, out var number) && $"{number}" == Partition ? number : null;

    /// <summary>
    /// Reads the id of a worker of a known type. Types and node names may both have dashes, so the text alone is ambiguous.
    /// </summary>
    /// <returns>The id. If the text belongs to another type, the partition is empty and matches no worker.</returns>
    public static WorkerId Parse(string text, string type) =>
        new(type, text.StartsWith($"{type}-", StringComparison.Ordinal) ? text[(type.Length + 1)..] : "");

    public override string ToString() => $"{Type}-{Partition}";
}
