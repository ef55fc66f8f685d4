namespace Vivim.Actors.Workers;

/// <summary>The name of a worker in its cluster. Messages and shards carry its text, <c>type-partition</c>.</summary>
/// <param name="Type">Has no dash.</param>
/// <param name="Partition">A number, or the name of the node that the worker is bound to.</param>
public readonly record struct WorkerId(string Type, string Partition)
{
    public WorkerId(string type, int partition)
        : this(type, $"{partition}")
    {
    }

    /// <summary>The partition as a number; null where it is none in its one spelling.</summary>
    public int? Number => int.TryParse(Partition, out var number) && $"{number}" == Partition ? number : null;

    /// <summary>Reads the text. A text without a dash has an empty partition, which no worker has.</summary>
    public static WorkerId Parse(string text) => text.Split('-', 2) is [var type, var partition] ? new(type, partition) : new(text, "");

    public override string ToString() => $"{Type}-{Partition}";
}
