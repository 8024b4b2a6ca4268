using AkkaKv.Cluster.Machines;
using AkkaKv.Network.Tls;
using AkkaKv.Node.Rotation;
using AkkaKv.Platform;
using AkkaKv.Server.Administration;
using AkkaKv.Server.Start;

namespace AkkaKv.Server.Rotation;

/// <summary>
/// The two steps of <c>akkakv rotate token</c>, as <see cref="TokenRotationPlan"/> orders them. The token goes only over connections that this command opens
/// to the roster's addresses. Repeating a step changes nothing further, so that is also how a crashed one is completed.
/// </summary>
internal sealed class TokenRotation(MemberAccess access, TextWriter output)
{
    private string BeginCommand => $"akkakv rotate token --data-dir {access.Directory.FullPath}";

    /// <summary>Makes all machines use a new token, and accept the old one too.</summary>
    public async Task BeginAsync(CancellationToken cancel)
    {
        MachineTokens own = ReadTokens();
        var (next, former) = own.Former is null ? (JoinToken.CreateForRotation(), own.Newest) : (own.Newest, own.Former);
        using RosterSurvey survey = CreateSurvey(next, former);
        await survey.RefreshAsync(cancel).ConfigureAwait(false);
        if (own.Former is null)
        {
            CheckMayBegin(survey, former);
        }

        await AdvanceAsync(survey, next, former, TokenPhase.Using, cancel).ConfigureAwait(false);
        output.WriteLine($"{(own.Former is null ? "" : "An earlier command has begun this rotation. ")}"
            + $"The new token is in use on {RosterSurvey.NamesOf(survey.Running)}, and is in {access.Directory.Token}. The old one still works.");
        foreach (MachineContact contact in survey.Down)
        {
            output.WriteLine($"{contact.Host} is down. {TokenCatchUp.Advice}");
        }

        output.WriteLine($"Give {access.Directory.Authority}, which now has both authorities, to all clients that trust it. Then run:");
        output.WriteLine($"  {BeginCommand} --finish");
    }

    /// <summary>Switches the generated certificates for applications, and makes all machines refuse the old token.</summary>
    public async Task FinishAsync(CancellationToken cancel)
    {
        MachineTokens own = ReadTokens();
        using RosterSurvey survey = CreateSurvey(own.Newest, own.Former);
        await survey.RefreshAsync(cancel).ConfigureAwait(false);
        SecretSummary[] machines = [.. survey.Running.Select(contact => contact.Report.Summary)];
        if (machines.Any(machine => machine.Phase == TokenPhase.Trusting) && !machines.Any(machine => machine.Phase is TokenPhase.Using or TokenPhase.Serving))
        {
            throw new AdminException($"The first step was interrupted, so clients may lack the new authority. First run: {BeginCommand}");
        }

        if (own.Newest.IsFromRotation && survey.Down is [_, ..] down && !TokenRotationPlan.CanFinishForOthers(survey.Running.Select(contact => contact.Report)))
        {
            throw new AdminException($"A rotation may still be open on {RosterSurvey.NamesOf(down)}, and no machine that took part in it answers. "
                + "Run this command again when one is back.");
        }

        if (!machines.Any(machine => machine.AdmitsFormerToken))
        {
            output.WriteLine("No rotation of the token is open.");
            return;
        }

        await AdvanceAsync(survey, own.Newest, own.Former, TokenPhase.Finished, cancel).ConfigureAwait(false);
        output.WriteLine($"The old token is refused on {RosterSurvey.NamesOf(survey.Running)}, and its links are closed.");
        foreach (MachineContact contact in survey.Down)
        {
            output.WriteLine($"{contact.Host} is down. If it has the new token, it follows when it is back. Otherwise: {TokenCatchUp.Advice}");
        }

        output.WriteLine($"The old token could read the password, so now run:\n  akkakv rotate password --data-dir {access.Directory.FullPath}");
    }

    private static async Task AdvanceAsync(RosterSurvey survey, JoinToken next, JoinToken? former, TokenPhase goal, CancellationToken cancel)
    {
        var plan = new TokenRotationPlan(next.Fingerprint, former?.Fingerprint ?? "", goal);
        TokenPhase reached = TokenPhase.Settled;
        while (survey.Running.Where(contact => !plan.IsDone(contact.Report)).ToArray() is [_, ..] behind)
        {
            CheckMachines(survey, plan);
            MachineContact[] running = survey.Running;
            var (phase, machines) = plan.FindNextStep([.. running.Select(contact => contact.Report)], Array.IndexOf(running, survey.Own));
            if (phase > reached)
            {
                reached = phase;
                survey.NoteProgress();
            }

            var request = new SecretRequest { Token = new TokenChange { Phase = phase, Token = next.Text, FormerToken = former?.Text ?? "" } };
            await Task.WhenAll(machines.Select(index => running[index].AskAsync(request, cancel))).ConfigureAwait(false);
            await survey.AwaitAsync(behind, cancel).ConfigureAwait(false);
        }
    }

    private static void CheckMachines(RosterSurvey survey, TokenRotationPlan plan)
    {
        if (survey.Roster.Machines.FirstOrDefault(machine => machine.IsLeaving) is { } leaving && plan.Goal == TokenPhase.Using)
        {
            throw new AdminException($"{leaving.Name} is being removed, and would take the new token with it. Run this command again when it has left.");
        }

        if (survey.Running.Where(contact => !contact.Report.UsesTokenFiles).ToArray() is [_, ..] others)
        {
            throw new AdminException(
                $"On {RosterSurvey.NamesOf(others)}, the certificates or the cluster's secret are not the files of the directory. Rotate those by hand.");
        }

        if (Array.Find(survey.Running, contact => plan.PhaseOf(contact.Report.Summary) is null) is { } other)
        {
            throw new AdminException($"{other.Host} has a join token that this machine lacks. Run this command there.");
        }
    }

    private void CheckMayBegin(RosterSurvey survey, JoinToken present)
    {
        if (Array.Find(survey.Down, contact => contact.HasOtherToken) is { } other)
        {
            throw new AdminException($"{other.Host} has another join token than this machine. If its token is the newer one, run this command there. "
                + $"Otherwise: {TokenCatchUp.Advice}");
        }

        if (survey.Running.Any(contact => contact.Report.Summary is { FormerFingerprint.Length: > 0 } one && one.TokenFingerprint == present.Fingerprint))
        {
            throw new AdminException($"The last rotation is not finished. First run: {BeginCommand} --finish");
        }
    }

    private MachineTokens ReadTokens()
    {
        var files = new SecretDirectory(SystemDisk.Instance, access.Settings);
        return MachineTokens.Of(files.ReadRecord(), files);
    }

    private RosterSurvey CreateSurvey(JoinToken next, JoinToken? former) =>
        former is null ? new(access, MemberIdentity.Of(next)) : new(access, MemberIdentity.Of(next, former), MemberIdentity.Of(former, next));
}
