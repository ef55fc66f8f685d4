namespace Vivim.Faults.Postgres;

/// <summary>A database that a test cluster's nodes share.</summary>
internal interface IClusterDatabase : IAsyncDisposable
{
    /// <summary>The port of each server.</summary>
    IReadOnlyList<int> Ports { get; }

    /// <summary>Holds the password of <see cref="PostgresServer.User"/>.</summary>
    string PasswordFile { get; }
}
