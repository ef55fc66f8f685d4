using Vivim.Faults.Postgres;

namespace Vivim.Tests.Faults;

/// <summary>A test with a cluster; skipped, saying so, where PostgreSQL is absent.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class ClusterTheoryAttribute : TheoryAttribute
{
    public ClusterTheoryAttribute() => Skip = PostgresServer.Missing;
}
