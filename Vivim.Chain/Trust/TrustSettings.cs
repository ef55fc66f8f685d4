using Vivim.Actors.Settings;
using Vivim.Actors.Workers;
using Vivim.Chain.Trust.Domains;
using Vivim.Chain.Trust.Scores;
using Vivim.Chain.Trust.Slashing;

namespace Vivim.Chain.Trust;

/// <summary>The settings of the three workers. hocon/vivim.conf documents each.</summary>
/// <param name="ScoreInterval">How often the scores are computed while nobody asks for them.</param>
/// <param name="ScoreBudget">For the mirror of the follows, and the rounds on it.</param>
internal sealed record TrustSettings(
    WorkerConfig IdentityVer,
    WorkerConfig RepuCalc,
    WorkerConfig Slashing,
    DomainSettings Domains,
    TimeSpan ScoreInterval,
    GraphBudget ScoreBudget)
{
    /// <exception cref="SettingsException">A value is invalid.</exception>
    public static TrustSettings From(SettingsReader reader) => new(
        new WorkerSection(reader, IdentityVerWorker.TypeName).ReadConfig(),
        new WorkerSection(reader, RepuCalcWorker.TypeName).ReadConfig(),
        new WorkerSection(reader, SlashingWorker.TypeName).ReadConfig(),
        DomainSettings.From(reader),
        reader.Duration("reputation.interval", TimeSpan.FromSeconds(1), TimeSpan.FromDays(1)),
        GraphBudget.From(reader));
}
