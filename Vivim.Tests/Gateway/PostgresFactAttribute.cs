using Vivim.Faults.Postgres;

namespace Vivim.Tests.Gateway;

/// <summary>Runs where PostgreSQL is installed.</summary>
public sealed class PostgresFactAttribute : FactAttribute
{
    public PostgresFactAttribute() => Skip = PostgresServer.Missing;
}
