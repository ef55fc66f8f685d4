namespace Vivim.Cli.Output;

/// <summary>Told how far a phase is: its name, the steps done and the steps in all.</summary>
public delegate void LoadProgress(string phase, long done, long total);
