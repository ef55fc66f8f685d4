namespace Vivim.Benchmarks.Comparison;

/// <summary>A control group that holds one process to a share of a core. It needs root. Dispose it after the process has ended.</summary>
internal sealed class CpuQuota : IDisposable
{
    private const string Root = "/sys/fs/cgroup";

    /// <summary>Short, so that a throttled node still answers its cluster in time.</summary>
    private const int PeriodUs = 20_000;

    private readonly string group;

    public CpuQuota(int process, double cores)
    {
        var isUnified = File.Exists(Path.Combine(Root, "cgroup.controllers"));
        group = Directory.CreateDirectory(Path.Combine(Root, isUnified ? "" : "cpu", $"vivim-benchmark-{process}")).FullName;
        var quotaUs = (int)(cores * PeriodUs);
        if (isUnified)
        {
            Write("cpu.max", $"{quotaUs} {PeriodUs}");
        }
        else
        {
            Write("cpu.cfs_period_us", $"{PeriodUs}");
            Write("cpu.cfs_quota_us", $"{quotaUs}");
        }

        Write("cgroup.procs", $"{process}");
    }

    public void Dispose() => Directory.Delete(group);

    private void Write(string file, string value) => File.WriteAllText(Path.Combine(group, file), value);
}
