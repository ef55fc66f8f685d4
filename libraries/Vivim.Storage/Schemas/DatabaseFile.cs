namespace Vivim.Storage.Schemas;

/// <summary>A SQLite file that a part keeps in the data folder.</summary>
/// <param name="Name">The file's name, which ends in <c>.db</c>.</param>
/// <param name="Schema">Its tables.</param>
public sealed record DatabaseFile(string Name, Schema Schema)
{
    /// <summary>The <see cref="Remedy"/> of a file that states none.</summary>
    public const string DefaultRemedy = "remove it with its -wal and -shm files; then put back a copy";

    /// <summary>What the operator should do if the file is damaged or missing, without a final period.</summary>
    public string Remedy { get; init; } = DefaultRemedy;

    /// <summary>Whether the node computes all of it from the blocks, so that it must go when the chain is replaced.</summary>
    public bool IsDerived { get; init; }

    /// <summary>Whether a running node stops when it finds the file damaged.</summary>
    public bool IsDamageFatal { get; init; } = true;
}
