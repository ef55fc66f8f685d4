namespace Vivim.Storage.Schemas;

/// <summary>A newer release has migrated a database, so this program must leave it alone.</summary>
public sealed class NewerSchemaException(string database, int version, int known) : Exception(
    $"{database} is from a newer release: its schema has version {version}, and this program knows up to {known}. "
    + "It is unchanged: run the newer release");
